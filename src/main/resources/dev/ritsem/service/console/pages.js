// The views. Each function is one, with the data of one path below /api/.
import { bytes, change, count, Current, duration, go, html, List, listen, Live, plural, Search, time, Trend, useAddress, useContext, useEffect, useRef, useState } from '/parts.js';
import { WithPermissions } from '/actions.js';
import { GroupActions, Members } from '/group-actions.js';
import { Produce, Resend } from '/record-actions.js';
import { CreateTopic, TopicActions } from '/topic-actions.js';

const COLOURS = { HEALTHY: 'ok', UNKNOWN: 'warn', DEGRADED: 'warn', FAILING: 'bad' };

const topicLink = name => html`<a href=${'/topics/' + encodeURIComponent(name)}>${name}</a>`;
const groupLink = name => html`<a href=${'/groups/' + encodeURIComponent(name)}>${name}</a>`;
const Figure = ({ value, name }) => html`<div class="figure"><b>${value}</b><span>${name}</span></div>`;

// ---- Health

export function HealthPage() {
  return html`<${Live} path="/api/health">${({ health, disks, silent, recordsPerSecond, behind }) => html`
    <div class=${'verdict ' + COLOURS[health.status]}><span class="dot"></span><h1>${health.summary}</h1></div>
    <div class="figures">
      <${Figure} value=${count(health.nodes.filter(node => node.up && !silent[node.id]).length) + ' of ' + count(health.nodes.length)} name="nodes respond" />
      <${Figure} value=${count(health.topics)} name="topics" />
      <${Figure} value=${count(health.partitions)} name="partitions" />
      <${Figure} value=${count(recordsPerSecond)} name="records written per second" />
    </div>
    ${health.problems.length > 0 && html`<h2>What to look at</h2><div class="panel">${health.problems.map(problem => html`
      <a class="problem" href=${problemLink(problem.kind)}>
        <span class=${'dot ' + COLOURS[problem.severity]}></span>
        <p>${problem.text}. <span class="muted">${problem.next}.</span>${!/^(nodes-down|unknown)$/.test(problem.kind) && html`<br /><span class="mono muted">${problem.examples.slice(0, 5).map(name => html`<span>${name}</span> `)}${problem.count > 5 && '…'}</span>`}</p>
      </a>`)}</div>`}
    ${behind.length > 0 && html`<h2>Groups that are behind</h2><div class="panel">${behind.map(group => html`
      <a class="problem" href=${'/groups/' + encodeURIComponent(group.group)}><span class="dot warn"></span>
        <p><b>${group.group}</b>: ${group.verdict}.</p></a>`)}</div>`}
    <h2>Nodes</h2>
    <div class="nodes">${health.nodes.map(node => html`<${Node} node=${node} silence=${silent[node.id]} disks=${disks.filter(disk => disk.node === node.id)} />`)}</div>
    <h2>Records written per second</h2>
    <${Trend} series="records" value=${recordsPerSecond} format=${count} />`}<//>`;
}

const problemLink = kind => /partition|isr|replicated/.test(kind) ? '/partitions' : /group/.test(kind) ? '/groups' : /connector/.test(kind) ? '/connectors' : '/changes?search=node';

// silence: why nothing is known of its disks
function Node({ node, silence, disks }) {
  return html`<section class="panel node">
    <header><span class=${'dot ' + (!node.up ? 'bad' : silence ? 'warn' : 'ok')}></span><span>Node ${node.id}${!node.up && html` <span class="bad">is down</span>`}</span>
      ${node.controller && html`<span class="label">controller</span>`}</header>
    <p class="muted small">${node.address} · leads ${count(node.leads)} of ${plural(node.replicas, 'replica')}</p>
    ${node.up && silence && html`<p class="small warn">Its state is not known: ${silence}</p>`}
    ${disks.map(disk => html`<p class="small" title=${disk.path}>${disk.failed
      ? html`<span class="bad">Disk failed: ${disk.path}</span>`
      : html`<${DiskSpace} disk=${disk} />`}</p>`)}
    ${node.up && !silence && html`<p class="small"><span class=${node.restart.allowed ? 'ok' : 'warn'}>${node.restart.allowed ? 'May restart' : node.restart.isOutageInevitable ? 'A restart is an outage' : 'Do not restart'}</span><span class="muted">: ${node.restart.reason}</span></p>`}
  </section>`;
}

// The node knows its own bytes and what is free; others' files are not its business.
function DiskSpace({ disk }) {
  if (disk.usableBytes < 0) return html`<span class="muted">${bytes(disk.usedBytes)} of records; the free space is not known</span>`;
  const whole = disk.usedBytes + disk.usableBytes;
  return html`<meter min="0" max=${whole} low=${whole * 0.8} high=${whole * 0.95} optimum="0" value=${disk.usedBytes}></meter>
    <span class="muted">${bytes(disk.usedBytes)} of records, ${bytes(disk.usableBytes)} free</span>`;
}

// ---- Topics

// Some nodes may not respond, and their replicas are missing in the sum.
const size = topic => (topic.partly ? '≥ ' : '') + bytes(topic.bytes) + (topic.remoteBytes ? ` + ${bytes(topic.remoteBytes)} remote` : '');

export function TopicsPage() {
  return html`<div class="head"><h1 class="grow">Topics</h1><${Search} hint="Name of a topic" /><${WithPermissions}><${CreateTopic} /><//></div>
    <${List} path="/api/topics" sorted="name" empty="There is no such topic, or you may not see it." columns=${[
      { title: 'Topic', sort: 'name', cell: row => topicLink(row.name) },
      { title: 'Records/s', sort: 'rate', class: 'number', cell: row => count(row.perSecond) },
      { title: 'Records', sort: 'written', class: 'number minor', cell: row => count(row.written) },
      { title: 'Size', sort: 'bytes', class: 'number', cell: size },
      { title: 'Partitions', sort: 'partitions', class: 'number minor', cell: row => count(row.partitions) },
      { title: 'Replicas', class: 'number minor', cell: row => count(row.replicas) },
      { title: 'Not in sync', sort: 'impaired', class: 'number minor', cell: row => row.impaired ? html`<a class="bad" href="/partitions">${count(row.impaired)}</a>` : '–' },
    ]} />`;
}

export function TopicPage({ name }) {
  return html`<${Live} path=${'/api/topics/' + encodeURIComponent(name)}>${({ topic, minIsr, partitions, groups, missing }) => html`
    <div class="head"><h1 class="name">${name}</h1><${WithPermissions} about=${{ topic: name }}><${TopicActions} topic=${topic} groups=${missing.length > 0 ? undefined : groups} /><//></div>
    <div class="figures">
      <${Figure} value=${count(topic.perSecond)} name="records per second" />
      <${Figure} value=${count(topic.written)} name="records" />
      <${Figure} value=${size(topic)} name="on all disks" />
      <${Figure} value=${count(topic.partitions)} name=${`partitions, ${plural(topic.replicas, 'replica')} each`} />
    </div>
    <${WithPermissions} about=${{ topic: name }}><div class="head section"><h2>Records</h2><${Produce} topic=${name} partitions=${topic.partitions} /></div>
    ${partitions.some(one => one.leader < 0) && html`<p class="bad">Records are missing here, because ${plural(partitions.filter(one => one.leader < 0).length, 'partition')} cannot be read. <a href=${'/partitions/' + encodeURIComponent(name)}>Why?</a></p>`}
    <${Records} topic=${name} /><//>
    <h2>Groups that read it</h2>
    <div class="panel table">${groups.length === 0 ? html`<p class="empty">${missing.length > 0 ? 'Not known.' : 'No group has committed an offset.'}</p>` : html`<table>
      <thead><tr><th>Group</th><th>State</th><th class="number">Behind</th><th class="number">Records</th></tr></thead>
      <tbody>${groups.map(group => html`<tr><td>${groupLink(group.group)}</td><td>${group.state}</td>
        <td class="number">${behindBy(group)}</td><td class="number">${count(group.lag)}</td></tr>`)}</tbody></table>`}</div>
    <${Missing} groups=${missing} />
    <h2>Partitions</h2>
    <div class="panel table"><table>
      <thead><tr><th>Partition</th><th>Leader</th><th>Replicas</th><th class="number">End offset</th></tr></thead>
      <tbody>${partitions.map(one => html`<tr>
        <td><a href=${`/partitions/${encodeURIComponent(name)}-${one.partition}`}>${one.partition}</a></td>
        <td>${one.leader < 0 ? html`<span class="bad">none</span>` : 'node ' + one.leader}</td>
        <td>${one.replicas.map(node => html`<span class=${one.isr.includes(node) ? '' : 'bad'} title=${one.isr.includes(node) ? 'in sync' : 'not in sync'}>${node} </span>`)}</td>
        <td class="number">${count(one.end)}</td></tr>`)}</tbody></table></div>
    ${minIsr != null && html`<p class="muted small">Writes with acks=all need ${plural(minIsr, 'in-sync replica')}.</p>`}`}<//>`;
}

// ---- Records: live, or searched in a time range

// A node ends a search after so many matches.
const RECORDS_MAX = 1000;

const RANGES = { live: 'Live', 3600: 'Last hour', 86400: 'Last day', 604800: 'Last week', all: 'Everything' };

function Records({ topic }) {
  const { query } = useAddress();
  const [where, range, offset] = [query.get('where') || '', query.get('range') || 'live', query.get('offset')];
  const [text, setText] = useState(where);
  const [paused, setPaused] = useState(false);
  const [found, setFound] = useState({ records: [] });
  const isCurrent = useContext(Current);
  const held = useRef(false);
  held.current = paused;
  useEffect(() => {
    const wanted = new URLSearchParams({ where });
    if (offset) { wanted.set('partition', query.get('partition')); wanted.set('offset', offset); wanted.set('max', 1); }
    else if (range === 'live') { wanted.set('latest', where ? 1000 : 20); wanted.set('follow', 1); }
    else if (range !== 'all') wanted.set('since', Date.now() - range * 1000);
    setFound({ records: [] });
    const stop = listen(`/api/records/${encodeURIComponent(topic)}?${wanted}`, {
      open: () => setFound({ records: [] }), // also after a lost connection: the node begins anew
      records: ({ records, progress }) => {
        if (held.current) return;
        setFound(old => ({ progress, records: records.length === 0 ? old.records
          : [...records, ...old.records].sort((a, b) => b.timestamp - a.timestamp || b.offset - a.offset).slice(0, RECORDS_MAX) }));
      },
      end: () => stop(),
      fault: ({ error }) => { stop(); setFound(old => ({ ...old, error })); },
    });
    return stop;
  }, [topic, where, range, offset]);
  const { progress, records, error } = found;
  const searching = progress && !progress.done && (range !== 'live' || progress.searched < progress.total);
  const isPartial = progress?.done && !offset && (progress.searched < progress.total || progress.found >= RECORDS_MAX);
  return html`
    <form class="search" onSubmit=${event => { event.preventDefault(); change('where', text); }}>
      <input type="search" value=${text} aria-label="Conditions" placeholder="any text, or key=42 and (value.total>500 or header.source~web)"
        onInput=${event => { setText(event.target.value); if (!event.target.value) change('where', ''); }} />
      <select aria-label="Time" value=${range} onChange=${event => change('range', event.target.value === 'live' ? '' : event.target.value)}>
        ${Object.entries(RANGES).map(([value, name]) => html`<option value=${value}>${name}</option>`)}</select>
      ${range === 'live' && !offset && html`<button type="button" class="plain" onClick=${() => setPaused(!paused)}>${paused ? 'Continue' : 'Pause'}</button>`}
      ${offset && html`<button type="button" class="plain" onClick=${() => go(location.pathname)}>All records</button>`}
      ${records.length > 0 && html`<button type="button" class="plain" onClick=${() => save(topic, records)}>Save</button>`}
    </form>
    ${searching && html`<progress max=${progress.total} value=${progress.searched}></progress>`}
    <div class="status"><p class="muted small">${error ? html`<span class="bad">${error}</span>` : isPartial
      ? html`<span class="warn">The search stopped after the first ${count(progress.found)} matches, in ${count(progress.searched)} of ${plural(progress.total, 'record')}. There may be more: narrow the conditions or the time.</span>`
      : progress && (range === 'live' && !searching
      ? (paused ? 'Paused' : !isCurrent ? 'New records are not shown at the moment' : 'New records appear by themselves')
      : `${plural(progress.found, 'match')}`.replace('matchs', 'matches') + ` in ${count(progress.searched)} of ${plural(progress.total, 'record')}`
        + (searching && progress.secondsLeft != null ? `, ${duration(progress.secondsLeft)} left` : ''))}</p>
      ${records.length > 0 && (where || range !== 'live') && !offset && !searching && html`<${Resend} records=${records} label=${records.length === 1 ? 'Write it again' : `Write ${isPartial || progress?.missing.length > 0 ? 'these' : 'all'} ${count(records.length)} again`} />`}</div>
    ${progress && progress.missing.length > 0 && html`<p class="bad small">Some records are missing: ${progress.missing.join('; ')}</p>`}
    <div class="panel records">${records.length === 0 ? html`<p class="empty">${searching ? 'Searching…' : 'No records.'}</p>`
      : records.map(record => entry(record, !!offset))}</div>`;
}

// The same element for the same record, so that a new one does not cost the drawing of a thousand.
const entries = new WeakMap();
function entry(record, open) {
  if (!entries.has(record)) entries.set(record, html`<${Entry} key=${record.partition + '-' + record.offset} record=${record} first=${open} />`);
  return entries.get(record);
}

function Entry({ record, first }) {
  const [open, setOpen] = useState(first);
  return html`<details class="record fresh" open=${open} onToggle=${event => setOpen(event.target.open)}>
    <summary><span class="muted">${time(record.timestamp)}</span><span class="muted minor">${record.partition}:${record.offset}</span>
      <span class="minor">${shown(record.key)}</span><span>${shown(record.value, 300)}</span></summary>${open && html`<${Whole} record=${record} />`}</details>`;
}

function Whole({ record }) {
  const link = `/topics/${encodeURIComponent(record.topic)}?partition=${record.partition}&offset=${record.offset}`;
  return html`<dl><dt>Link</dt><dd><a href=${link}>partition ${record.partition}, offset ${record.offset}</a></dd>
      <dt>Written</dt><dd>${new Date(record.timestamp).toISOString()}</dd>
      <dt>Key</dt><dd>${shown(record.key)}</dd>
      ${record.headers.map(header => html`<dt>${header.name}</dt><dd>${shown(header.value)}</dd>`)}
      <dt>Value</dt><dd>${record.value.format}${record.value.format !== 'null' && ', ' + bytes(record.value.bytes)}${record.value.schema && ', schema ' + record.value.schema}
        ${record.value.problem && html`<br /><span class="warn">Not decoded: ${record.value.problem}</span>`}</dd></dl>
    <pre>${pretty(record.value)}</pre><p class="again"><${Resend} records=${[record]} label="Write again" /></p>`;
}

const shown = (part, max) => part.format === 'null' ? html`<span class="muted">none</span>` : part.text.slice(0, max);

// Indents JSON without reading its values: JavaScript would round 64-bit ids, and drop zeros and repeated keys.
function pretty(value) {
  try {
    JSON.parse(value.text);
  } catch {
    return shown(value); // no JSON, or cut
  }
  let depth = 0;
  const line = change => '\n' + '  '.repeat(depth += change);
  return value.text.replace(/"(?:[^"\\]|\\.)*"|[[{]\s*[\]}]|[[\]{},:]|\s+/g, token =>
    token[0] === '"' ? token : token.length > 1 || !token.trim() ? token.replace(/\s/g, '')
      : token === ',' ? ',' + line(0) : token === ':' ? ': ' : '[{'.includes(token) ? token + line(1) : line(-1) + token);
}

function save(topic, records) {
  const url = URL.createObjectURL(new Blob([JSON.stringify(records, null, 2)], { type: 'application/json' }));
  Object.assign(document.createElement('a'), { href: url, download: topic + '.json' }).click();
  URL.revokeObjectURL(url);
}

// ---- Groups

// Members commit every few seconds, so younger records do not make a group late.
const KEEPS_UP_S = 10;
const keepsUp = group => group.lag === 0 || (group.lag != null && group.seconds != null && group.seconds < KEEPS_UP_S);
const behindBy = group => keepsUp(group) ? html`<span class="ok">up to date</span>`
  : group.lag == null || group.seconds == null ? html`<span class="warn">not known</span>` : duration(group.seconds);

const catchesUp = group => keepsUp(group) || group.lag == null ? '–' : group.catchUpSeconds < 0 ? html`<span class="warn">not at this pace</span>` : duration(group.catchUpSeconds);

const Missing = ({ groups }) => groups.map(reason => html`<p class="warn" role="status">Without the groups of ${reason}</p>`);

export function GroupsPage() {
  return html`<div class="head"><h1 class="grow">Groups</h1><${Search} hint="Name of a group" /></div>
    <${List} path="/api/groups" sorted="seconds" empty=${page => page.missing.length > 0 ? 'Not known.' : 'There is no such group, or you may not see it.'} columns=${[
      { title: 'Group', sort: 'name', cell: row => html`${groupLink(row.group)}${!keepsUp(row) && html`<div class="small muted">${row.verdict}</div>`}` },
      { title: 'Behind', sort: 'seconds', class: 'number', cell: behindBy },
      { title: 'Records', sort: 'lag', class: 'number', cell: row => count(row.lag) },
      { title: 'Catches up in', class: 'number minor', cell: catchesUp },
      { title: 'State', class: 'minor', cell: row => row.state === 'Empty' && row.lag > 0 ? html`<span class="warn">no members</span>` : row.state },
      { title: 'Protocol', class: 'minor', cell: row => row.type },
    ]} note=${page => html`<${Missing} groups=${page.missing} />`} />`;
}

// Others have offsets and members of another kind.
const isOfConsumers = group => /classic|consumer/i.test(group.type);

export function GroupPage({ name }) {
  return html`<${Live} path=${'/api/groups/' + encodeURIComponent(name)}>${group => html`
    <${WithPermissions} about=${{ group: name }}><div class="head"><h1 class="name">${name}</h1>${isOfConsumers(group) && html`<${GroupActions} group=${group} />`}</div><p>${group.verdict}.</p>
    <div class="figures">
      <${Figure} value=${behindBy(group)} name="behind" />
      <${Figure} value=${count(group.lag)} name="records to read" />
      <${Figure} value=${catchesUp(group)} name="until it has caught up" />
      <${Figure} value=${group.state} name=${`${group.type} protocol, coordinated by node ${group.coordinator}`} />
    </div>
    <h2>Records to read</h2><${Trend} series=${'groups/' + encodeURIComponent(name)} value=${group.lag} format=${count} />
    <h2>Partitions</h2>
    <div class="panel table">${group.partitions.length === 0 ? html`<p class="empty">No committed offsets.</p>` : html`<table>
      <thead><tr><th>Partition</th><th class="number">Behind</th><th class="number">Records</th><th class="number minor">Committed</th><th class="number minor">End</th></tr></thead>
      <tbody>${group.partitions.slice(0, 500).map(one => html`<tr><td>${topicLink(one.topic)} ${one.partition}</td>
        <td class="number">${duration(one.seconds)}</td><td class="number">${count(one.lag)}</td>
        <td class="number minor">${one.committed < 0 ? 'none' : count(one.committed)}</td><td class="number minor">${count(one.end)}</td></tr>`)}</tbody></table>`}</div>
    ${isOfConsumers(group) && html`<${Members} group=${group} />`}<//>`}<//>`;
}

// ---- Clients: who writes and reads so much

export function ClientsPage() {
  return html`<div class="head"><h1 class="grow">Clients</h1><${Search} hint="User, client id or address" /></div>
    <${List} path="/api/clients" sorted="bytes" empty=${page => Object.keys(page.missing).length > 0 ? 'The clients are not known.' : 'No client is connected.'} columns=${[
      { title: 'Client id', cell: row => html`<b>${row.clientId || 'none'}</b>` },
      { title: 'User', class: 'minor', cell: row => row.user.replace('User:', '') },
      { title: 'Address', class: 'minor', cell: row => firstOf(row.addresses) },
      { title: 'Nodes', cell: clientNodes },
      { title: 'Sends', sort: 'in', class: 'number', cell: row => bytes(row.inPerSecond) + '/s' },
      { title: 'Receives', sort: 'out', class: 'number', cell: row => bytes(row.outPerSecond) + '/s' },
      { title: 'Requests/s', sort: 'requests', class: 'number minor', cell: row => count(row.requestsPerSecond) },
      { title: 'Library', class: 'minor', cell: row => firstOf(row.software) },
    ]} note=${page => Object.entries(page.missing).map(([node, reason]) =>
      html`<p class="warn" role="status">The clients of node ${node} are missing: ${reason}</p>`)} />
    <p class="muted small"><code>ritsem quotas set --user NAME --produce 10M</code> slows a client down.</p>`;
}

const firstOf = all => html`<span title=${all.join(' ')}>${all[0] || '–'}${all.length > 1 && ` and ${all.length - 1} more`}</span>`;

// With the bytes per second at each node if there are several.
function clientNodes({ nodes }) {
  const all = Object.entries(nodes);
  return all.length === 1 ? all[0][0] : all.map(([node, rate]) => html`<div>${node} <span class="muted small">${bytes(rate)}/s</span></div>`);
}

// ---- Partitions: why replicas are missing

const partitionLink = one => html`<a class="mono" href=${`/partitions/${encodeURIComponent(one.topic)}-${one.partition}`}>${one.topic}-${one.partition}</a> `;
const colour = one => one.leader == null || one.lacksRecords ? 'bad' : !one.next && one.replicas.every(replica => replica.inSync) ? 'ok' : 'warn';

// Partitions with the same cause stand together; the node sends the worst first.
export function PartitionsPage({ name = '' }) {
  return html`<div class="head"><h1>${name || 'Partitions that lack replicas or records'}</h1></div>
    <${Live} path=${'/api/partitions/' + encodeURIComponent(name) + '?limit=500'}>${page => {
      if (page.total === 0) return html`<div class="panel empty">${page.doubt ? 'It is not known whether replicas are missing.' : name ? 'There is no such partition, or all replicas of this topic are in sync.' : html`<span class="ok">None: all replicas are in sync.</span>`}</div>`;
      if (page.total === 1) return html`<${PartitionReport} report=${page.rows[0]} />`;
      const causes = new Map();
      const cause = one => one.remote && !one.next && one.replicas.every(replica => replica.inSync) ? one.remote : one.verdict;
      page.rows.forEach(one => causes.set(cause(one), [...causes.get(cause(one)) || [], one]));
      return html`<div class="panel">${[...causes].map(([verdict, all]) => html`<div class="problem"><span class=${'dot ' + colour(all[0])}></span>
          <p>${verdict}.<br /><span class="small muted">${plural(all.length, 'partition')}: ${all.slice(0, 60).map(partitionLink)}${all.length > 60 ? '…' : ''}</span></p></div>`)}</div>
        ${page.total > page.rows.length && html`<p class="muted">The first ${count(page.rows.length)} of ${count(page.total)}.</p>`}`;
    }}<//>`;
}

function PartitionReport({ report }) {
  return html`<p><span class=${'dot ' + colour(report)}></span> ${report.verdict}.</p>
    ${report.next && html`<p>${report.next}.</p>`}
    ${report.remote && html`<p>${report.remote}.</p>`}
    <div class="panel table"><table><thead><tr><th>Replica</th><th>State</th><th class="number">Size</th></tr></thead>
      <tbody>${report.replicas.map(replica => html`<tr><td>node ${replica.broker}</td><td class=${replica.inSync ? '' : 'warn'}>${replica.state}</td>
        <td class="number">${bytes(replica.bytes)}</td></tr>`)}</tbody></table></div>
    <p>Topic ${topicLink(report.topic)}</p>`;
}

// ---- Changes

// Settings of nodes and of all topics have no page.
const VIEWS = { topic: 'topics', records: 'topics', config: 'topics', group: 'groups', schema: 'schemas' };
const subject = row => VIEWS[row.kind] && !(row.kind === 'config' && / /.test(row.subject))
  ? html`<a href=${`/${VIEWS[row.kind]}/${encodeURIComponent(row.subject)}`}>${row.subject}</a>` : html`<b>${row.subject}</b>`;

export function ChangesPage() {
  return html`<div class="head"><h1 class="grow">Changes</h1><${Search} hint="Topic, node, setting or user" /></div>
    <${List} path="/api/changes" empty="No changes." stacked columns=${[
      { title: 'Time', class: 'small muted', cell: row => time(row.time) },
      { title: 'What', cell: subject },
      { title: 'Change', cell: row => row.text },
      { title: 'By', class: 'small muted', cell: row => row.client ?? '' },
    ]} />`;
}
