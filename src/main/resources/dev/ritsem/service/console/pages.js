// The views. Each function is one, with the data of one path below /api/.
import {
  bytes,
  change,
  count,
  duration,
  Figure,
  html,
  List,
  Live,
  plural,
  Search,
  time,
  Trend,
  useAddress,
} from '/parts.js';
import { WithPermissions } from '/actions.js';
import { GroupActions, Members } from '/group-actions.js';
import { Produce } from '/record-actions.js';
import { RecordBrowser } from '/records.js';
import { CreateTopic, DeletedTopics, TopicActions, TopicSettings } from '/topic-actions.js';

const topicLink = name => html`<a href=${'/topics/' + encodeURIComponent(name)}>${name}</a>`;
const groupLink = name => html`<a href=${'/groups/' + encodeURIComponent(name)}>${name}</a>`;
const Toggle = ({ name, label }) =>
  html`<label class="muted small"><input type="checkbox" checked=${useAddress().query.has(name)} onChange=${event => change(name, event.target.checked && '1')} /> ${label}</label>`;

// ---- Topics

// Some nodes may not respond, and their replicas are missing in the sum.
const localSize = topic =>
  !topic.partly ? bytes(topic.bytes) : topic.bytes > 0 ? '≥ ' + bytes(topic.bytes) : 'unknown';
const size = topic => localSize(topic) + (topic.remoteBytes ? ` + ${bytes(topic.remoteBytes)} remote` : '');

// The limits do not apply to a topic that is only compacted.
function retention(limits) {
  if (!limits) return '–';
  const all = [
    limits.ms >= 0 && duration(Math.round(limits.ms / 1000)),
    limits.bytes >= 0 && bytes(+limits.bytes) + ' per partition',
  ];
  return (limits.policy.includes('delete') && all.filter(Boolean).join(' or ')) || 'forever';
}

export function TopicsPage() {
  return html`<div class="head"><h1 class="grow">Topics</h1><${Toggle} name="internal" label="Show internal topics" /><${Search} hint="Search topics" /><${WithPermissions}><${CreateTopic} /><//></div>
    <${List} path="/api/topics" more=${{ path: '/api/topic-retention', key: 'name' }} sorted="name" empty="No topics found that you can access." columns=${[
      { title: 'Topic', sort: 'name', cell: row => topicLink(row.name) },
      { title: 'Records/s', sort: 'rate', class: 'number', cell: row => count(row.perSecond) },
      { title: 'Records', sort: 'written', class: 'number minor', cell: row => count(row.written) },
      { title: 'Size', sort: 'bytes', class: 'number', cell: size },
      { title: 'Partitions', sort: 'partitions', class: 'number minor', cell: row => count(row.partitions) },
      { title: 'Replicas', class: 'number minor', cell: row => count(row.replicas) },
      { title: 'Cleanup', class: 'minor', cell: row => row.more?.policy ?? '–' },
      { title: 'Retention', class: 'number minor', cell: row => retention(row.more) },
      {
        title: 'Under-replicated',
        sort: 'impaired',
        class: 'number minor',
        cell: row => (row.impaired ? html`<a class="bad" href="/partitions">${count(row.impaired)}</a>` : '–'),
      },
    ]} />
    <${WithPermissions}><${DeletedTopics} /><//>`;
}

const TABS = [
  { key: 'records', title: 'Records', content: TopicRecords },
  { key: 'partitions', title: 'Partitions', content: TopicPartitions },
  { key: 'groups', title: 'Groups', content: TopicGroups },
  { key: 'settings', title: 'Settings', content: TopicSettings },
];

export function TopicPage({ name }) {
  const { query } = useAddress();
  const tab = TABS.find(one => one.key === query.get('tab')) || TABS[0];
  return html`<${WithPermissions} about=${{ topic: name }}><${Live} path=${'/api/topics/' + encodeURIComponent(name)}>${({
    topic,
    ...data
  }) => html`
    <div class="head"><div class="name"><h1>${name}</h1><p class="muted small">${[
      plural(topic.partitions, 'partition'),
      plural(topic.replicas, 'replica'),
      topic.written != null && plural(topic.written, 'record'),
      topic.bytes != null && size(topic),
      topic.perSecond != null && count(topic.perSecond) + ' records/s',
    ]
      .filter(Boolean)
      .join(' · ')}</p></div>
      <div class="actions"><${Produce} topic=${name} partitions=${topic.partitions} /><${TopicActions} topic=${topic} groups=${data.missing.length > 0 ? undefined : data.groups} /></div></div>
    <div class="tabs">${TABS.map(one => html`<a href=${location.pathname + (one === TABS[0] ? '' : '?tab=' + one.key)} aria-current=${one === tab ? 'page' : undefined}>${one.title}</a>`)}</div>
    <${tab.content} topic=${topic} ...${data} />`}<//><//>`;
}

function TopicRecords({ topic, partitions }) {
  const offline = partitions.filter(one => one.leader < 0).length;
  return html`${offline > 0 && html`<p class="bad">${plural(offline, 'partition')} cannot be read. <a href=${'/partitions/' + encodeURIComponent(topic.name)}>See why</a></p>`}
    <${RecordBrowser} key=${topic.id} topic=${topic.name} partitions=${topic.partitions} />`;
}

function TopicGroups({ groups, missing }) {
  return html`
    <div class="panel table">${
      groups.length === 0
        ? html`<p class="empty">${missing.length > 0 ? 'Unknown.' : 'No group has committed an offset.'}</p>`
        : html`<table>
      <thead><tr><th>Group</th><th>State</th><th class="number">Time lag</th><th class="number">Record lag</th></tr></thead>
      <tbody>${groups.map(
        group => html`<tr><td>${groupLink(group.group)}</td><td>${group.state}</td>
        <td class="number">${behindBy(group)}</td><td class="number">${count(group.lag)}</td></tr>`,
      )}</tbody></table>`
    }</div>
    <${Missing} groups=${missing} />`;
}

function TopicPartitions({ topic: { name }, partitions, minIsr }) {
  return html`
    <div class="panel table"><table>
      <thead><tr><th>Partition</th><th>Leader</th><th>Replicas</th><th class="number">End offset</th></tr></thead>
      <tbody>${partitions.map(
        one => html`<tr>
        <td><a href=${`/partitions/${encodeURIComponent(name)}-${one.partition}`}>${one.partition}</a></td>
        <td>${one.leader < 0 ? html`<span class="bad">none</span>` : 'node ' + one.leader}</td>
        <td>${one.replicas.map(node => html`<span class=${one.isr.includes(node) ? '' : 'bad'} title=${one.isr.includes(node) ? 'in sync' : 'not in sync'}>${node} </span>`)}</td>
        <td class="number">${count(one.end)}</td></tr>`,
      )}</tbody></table></div>
    ${minIsr != null && html`<p class="muted small">Writes with acks=all need ${plural(minIsr, 'in-sync replica')}.</p>`}`;
}

// ---- Groups

// Members commit every few seconds, so younger records do not make a group late.
const KEEPS_UP_S = 10;
const keepsUp = group => group.lag === 0 || (group.lag != null && group.seconds != null && group.seconds < KEEPS_UP_S);
const behindBy = group =>
  keepsUp(group)
    ? html`<span class="ok">up to date</span>`
    : group.lag == null || group.seconds == null
      ? html`<span class="warn">unknown</span>`
      : duration(group.seconds);

const catchesUp = group =>
  keepsUp(group) || group.lag == null
    ? '–'
    : group.catchUpSeconds < 0
      ? html`<span class="warn">no</span>`
      : 'in ' + duration(group.catchUpSeconds);

const Missing = ({ groups }) =>
  groups.map(reason => html`<p class="warn" role="status">This list omits the groups of ${reason}</p>`);

const topicsOf = ({ topics, topicCount }) =>
  html`${topics.map((topic, index) => html`${index > 0 && ', '}${topicLink(topic)}`)}${topicCount > topics.length && ` and ${count(topicCount - topics.length)} more`}`;

export function GroupsPage() {
  return html`<div class="head"><h1 class="grow">Groups</h1><${Search} hint="Search groups" /></div>
    <${List} path="/api/groups" more=${{ path: '/api/group-sizes', key: 'group' }} sorted="seconds" empty=${page => (page.missing.length > 0 ? 'Unknown.' : 'No groups found that you can access.')} columns=${[
      {
        title: 'Group',
        sort: 'name',
        cell: row =>
          html`${groupLink(row.group)}${!keepsUp(row) && html`<div class="small muted reason" title=${row.verdict}>${row.verdict}</div>`}`,
      },
      { title: 'Time lag', sort: 'seconds', class: 'number', cell: behindBy },
      { title: 'Record lag', sort: 'lag', class: 'number', cell: row => count(row.lag) },
      { title: 'Catches up', class: 'number minor', cell: catchesUp },
      {
        title: 'State',
        class: 'minor',
        cell: row => (row.state === 'Empty' && row.lag > 0 ? html`<span class="warn">Empty</span>` : row.state),
      },
      { title: 'Members', class: 'number minor', cell: row => count(row.more) },
      { title: 'Topics', class: 'minor', cell: topicsOf },
      { title: 'Protocol', class: 'minor', cell: row => row.type },
    ]} note=${page => html`<${Missing} groups=${page.missing} />`} />`;
}

// Others have offsets and members of another kind.
const isOfConsumers = group => /classic|consumer/i.test(group.type);

export function GroupPage({ name }) {
  return html`<${Live} path=${'/api/groups/' + encodeURIComponent(name)}>${group => html`
    <${WithPermissions} about=${{ group: name }}><div class="head"><h1 class="name">${name}</h1>${isOfConsumers(group) && html`<${GroupActions} group=${group} />`}</div><p>${group.verdict}.</p>
    <div class="figures">
      <${Figure} value=${behindBy(group)} name="time lag" />
      <${Figure} value=${count(group.lag)} name="record lag" />
      <${Figure} value=${catchesUp(group)} name="catches up" />
      <${Figure} value=${group.state} name=${`${group.type} protocol, coordinated by node ${group.coordinator}`} />
    </div>
    <h2>Record lag</h2><${Trend} series=${'groups/' + encodeURIComponent(name)} value=${group.lag} format=${count} />
    <h2>Partitions</h2>
    <div class="panel table">${
      group.partitions.length === 0
        ? html`<p class="empty">No committed offsets.</p>`
        : html`<table>
      <thead><tr><th>Partition</th><th class="number">Time lag</th><th class="number">Record lag</th><th class="number minor">Committed</th><th class="number minor">End</th></tr></thead>
      <tbody>${group.partitions.slice(0, 500).map(
        one => html`<tr><td>${topicLink(one.topic)} ${one.partition}</td>
        <td class="number">${duration(one.seconds)}</td><td class="number">${count(one.lag)}</td>
        <td class="number minor">${
          one.committed < 0
            ? 'none'
            : html`<a href=${`/topics/${encodeURIComponent(one.topic)}?partition=${one.partition}&offset=${one.committed}`} title="Show the next record">${count(one.committed)}</a>`
        }</td><td class="number minor">${count(one.end)}</td></tr>`,
      )}</tbody></table>`
    }</div>
    ${isOfConsumers(group) && html`<${Members} group=${group} />`}<//>`}<//>`;
}

// ---- Clients: who writes and reads so much

const rate = cell => (row, page) => (page.hasRates ? cell(row) : '…');

export function ClientsPage() {
  return html`<div class="head"><h1 class="grow">Clients</h1><${Search} hint="User, client ID or address" /></div>
    <${List} path="/api/clients" sorted="bytes" empty=${page => (Object.keys(page.missing).length > 0 ? 'The clients are unknown.' : 'No client is connected.')} columns=${[
      { title: 'Client ID', cell: row => html`<b>${row.clientId || 'none'}</b>` },
      { title: 'User', class: 'minor', cell: row => row.user.replace('User:', '') },
      { title: 'Address', class: 'minor', cell: row => firstOf(row.addresses) },
      { title: 'Nodes', cell: clientNodes },
      { title: 'Sends', sort: 'in', class: 'number', cell: rate(row => bytes(row.inPerSecond) + '/s') },
      { title: 'Receives', sort: 'out', class: 'number', cell: rate(row => bytes(row.outPerSecond) + '/s') },
      { title: 'Requests/s', sort: 'requests', class: 'number minor', cell: rate(row => count(row.requestsPerSecond)) },
      { title: 'Library', class: 'minor', cell: row => firstOf(row.software) },
    ]} note=${page =>
      Object.entries(page.missing).map(
        ([node, reason]) => html`<p class="warn" role="status">The clients of node ${node} are missing: ${reason}</p>`,
      )} />
    <p class="muted small"><code>ritsem quotas set --user NAME --produce 10M</code> throttles a client.</p>`;
}

const firstOf = all =>
  html`<span title=${all.join(' ')}>${all[0] || '–'}${all.length > 1 && ` and ${all.length - 1} more`}</span>`;

// With the bytes per second at each node if there are several.
function clientNodes({ nodes }) {
  const all = Object.entries(nodes);
  return all.length === 1
    ? all[0][0]
    : all.map(([node, perSecond]) => html`<div>${node} <span class="muted small">${bytes(perSecond)}/s</span></div>`);
}

// ---- Partitions: why replicas are missing

const partitionLink = one =>
  html`<a class="mono" href=${`/partitions/${encodeURIComponent(one.topic)}-${one.partition}`}>${one.topic}-${one.partition}</a> `;
const colour = one =>
  one.leader == null || one.lacksRecords
    ? 'bad'
    : !one.next && one.replicas.every(replica => replica.inSync)
      ? 'ok'
      : 'warn';

export const PartitionPage = ({ name }) => html`<div class="head"><h1>${name}</h1></div><${Impaired} name=${name} />`;

export function PartitionsPage() {
  return html`<div class="head"><h1 class="grow">Partitions</h1><${Toggle} name="internal" label="Show internal topics" /><${Search} hint="Search topics" /></div>
    <${Impaired} name="" />
    <h2>All partitions</h2>
    <${List} path="/api/all-partitions" sorted="name" empty="No partitions found that you can access." columns=${[
      {
        title: 'Partition',
        sort: 'name',
        cell: row => partitionLink({ topic: row.topic, partition: row.partition.index }),
      },
      { title: 'Replicas, with the leader filled', cell: row => html`<${Replicas} ...${row.partition} />` },
      { title: 'Size', sort: 'bytes', class: 'number', cell: row => bytes(row.bytes) },
      { title: 'End offset', class: 'number minor', cell: row => count(row.end) },
    ]} />`;
}

const Replicas = ({ leader, replicas, isr }) =>
  html`${replicas.map(node => {
    const [kind, state] =
      node === leader
        ? ['leads', 'leads']
        : isr.includes(node) && leader >= 0
          ? ['', 'is in sync']
          : ['bad', 'is not in sync'];
    return html`<span class=${'replica ' + kind} title=${`Node ${node} ${state}`}>${node}</span> `;
  })}${leader < 0 && html`<span class="bad small">no leader</span>`}`;

// Partitions with the same cause stand together; the node sends the worst first.
function Impaired({ name }) {
  return html`<${Live} path=${'/api/partitions/' + encodeURIComponent(name) + '?limit=500'}>${page => {
    if (page.total === 0)
      return html`<div class="panel problem">${page.doubt ? 'It is not known whether replicas are missing.' : name ? 'The partition does not exist, or all replicas of this topic are in sync.' : html`<span class="dot ok"></span>All replicas are in sync.`}</div>`;
    if (page.total === 1) return html`<${PartitionReport} report=${page.rows[0]} />`;
    const causes = new Map();
    const cause = one =>
      one.remote && !one.next && one.replicas.every(replica => replica.inSync) ? one.remote : one.verdict;
    page.rows.forEach(one => causes.set(cause(one), [...(causes.get(cause(one)) || []), one]));
    return html`<div class="panel">${[...causes].map(
      ([verdict, all]) => html`<div class="problem"><span class=${'dot ' + colour(all[0])}></span>
          <p>${verdict}.<br /><span class="small muted">${plural(all.length, 'partition')}: ${all.slice(0, 60).map(partitionLink)}${all.length > 60 ? '…' : ''}</span></p></div>`,
    )}</div>
        ${page.total > page.rows.length && html`<p class="muted">Showing the first ${count(page.rows.length)} of ${count(page.total)}.</p>`}`;
  }}<//>`;
}

function PartitionReport({ report }) {
  return html`<p><span class=${'dot ' + colour(report)}></span> ${report.verdict}.</p>
    ${report.next && html`<p>${report.next}.</p>`}
    ${report.remote && html`<p>${report.remote}.</p>`}
    <div class="panel table"><table><thead><tr><th>Replica</th><th>State</th><th class="number">Size</th></tr></thead>
      <tbody>${report.replicas.map(
        replica => html`<tr><td>node ${replica.broker}</td><td class=${replica.inSync ? '' : 'warn'}>${replica.state}</td>
        <td class="number">${bytes(replica.bytes)}</td></tr>`,
      )}</tbody></table></div>
    <p>Topic ${topicLink(report.topic)}</p>`;
}

// ---- Changes

// Settings of nodes and of all topics have no page.
const VIEWS = {
  topic: 'topics',
  records: 'topics',
  config: 'topics',
  group: 'groups',
  schema: 'schemas',
  connector: 'connectors',
};
const subject = row =>
  VIEWS[row.kind] && !(row.kind === 'config' && / /.test(row.subject))
    ? html`<a href=${`/${VIEWS[row.kind]}/${encodeURIComponent(row.subject)}`}>${row.subject}</a>`
    : html`<b>${row.subject}</b>`;

export function ChangesPage() {
  return html`<div class="head"><h1 class="grow">Changes</h1><${Search} hint="Topic, node, setting or user" /></div>
    <${List} path="/api/changes" empty="No changes." stacked columns=${[
      { title: 'Time', class: 'small muted', cell: row => time(row.time) },
      { title: 'Resource', cell: subject },
      { title: 'Change', cell: row => row.text },
      { title: 'By', class: 'small muted', cell: row => row.client ?? '' },
    ]} />`;
}
