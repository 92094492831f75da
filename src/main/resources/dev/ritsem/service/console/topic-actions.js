// What users do with topics.
import { Action, ActionDialog, Field, ImmediateAction, option, useAnswer } from '/actions.js';
import { bytes, count, go, html, plural, request, time, useAddress, useState } from '/parts.js';
import { inUnits, SettingsTable } from '/settings.js';

const of = name => '/api/topics/' + encodeURIComponent(name);

export const CreateTopic = () => html`<${Action} name="create-topic" label="Create topic" primary dialog=${Create} />`;

const LISTED_ATTEMPTS = 40;
const LISTED_PAUSE_MS = 300;

// The console caches the cluster's metadata for up to ten seconds, so a new topic does not appear at once.
async function openWhenListed(name) {
  for (let attempt = 0; attempt < LISTED_ATTEMPTS; attempt++) {
    const { rows } = await (
      await request('/api/topics?' + new URLSearchParams({ search: name, internal: 1, limit: 500 }))
    ).json();
    if (rows?.some(row => row.name === name)) break;
    await new Promise(resolve => setTimeout(resolve, LISTED_PAUSE_MS));
  }
  go('/topics/' + encodeURIComponent(name));
}

function Create({ close }) {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('');
  const [replicas, setReplicas] = useState('');
  const [settings, setSettings] = useState({});
  return html`<${ActionDialog} title="Create a topic" verb="Create topic" close=${close} after=${() => openWhenListed(name)}
    request=${{ method: 'POST', path: '/api/topics', body: { name, partitions, replicas, settings } }}
    command=${[
      'ritsem topics --create',
      option('--topic', name || 'NAME'),
      option('--partitions', partitions),
      option('--replication-factor', replicas),
      Object.entries(settings).map(([key, value]) => ['--config', `${key}=${value}`]),
    ]}>
    <${Field} label="Name" value=${name} set=${setName} required autofocus pattern="[a-zA-Z0-9._\\-]+" maxlength="249" title="Letters, digits, dots, underscores and hyphens" />
    <div class="row">
      <${Field} label="Partitions" value=${partitions} set=${setPartitions} type="number" min="1" placeholder="default" hint="The maximum number of active consumers in a group." />
      <${Field} label="Replication factor" value=${replicas} set=${setReplicas} type="number" min="1" placeholder="default" hint="With three replicas, the topic stays writable when a node fails." />
    </div>
    <${Settings} legend="Settings" values=${settings} set=${setSettings} />
  <//>`;
}

// The actions of one topic. groups: those that read it, if they are known
export function TopicActions({ topic, groups }) {
  return html`
    <${Action} name="grow-topic" label="Add partitions" dialog=${Grow} topic=${topic} />
    <${Action} name="empty-topic" label="Empty" danger dialog=${Empty} topic=${topic} groups=${groups} />
    <${Action} name="delete-topic" label="Delete" danger dialog=${Delete} topic=${topic} groups=${groups} />`;
}

export function TopicSettings({ topic }) {
  const [version, setVersion] = useState(0);
  return html`<${SettingsTable} path=${of(topic.name) + '/settings'} version=${version}>
    <${Action} name="change-topic" label="Edit settings" dialog=${Change} topic=${topic} after=${() => setVersion(version + 1)} /><//>`;
}

function Change({ topic, after, close }) {
  const { data, error } = useAnswer(of(topic.name) + '/settings');
  const [changed, setChanged] = useState();
  const before = Object.fromEntries(
    (data || []).filter(one => one.source === 'DYNAMIC_TOPIC_CONFIG').map(one => [one.name, one.value]),
  );
  const values = changed || before;
  const set = Object.entries(values).filter(([name, value]) => before[name] !== value);
  const removed = Object.keys(before).filter(name => !(name in values));
  const settings = Object.fromEntries([...set, ...removed.map(name => [name, null])]);
  const isChanged = set.length + removed.length > 0;
  const loss = useAnswer(
    isChanged &&
      `${of(topic.name)}/deleting-settings?${new URLSearchParams([...set.map(one => ['set', one.join('=')]), ...removed.map(name => ['reset', name])])}`,
  );
  const deleting = loss.data || [];
  return html`<${ActionDialog} title=${'Settings of ' + topic.name} verb="Save" after=${after} close=${close} ready=${isChanged && !loss.isOld && !!loss.data} danger=${deleting.length > 0 && topic.name}
    request=${{ method: 'PATCH', path: of(topic.name) + '/settings', body: { settings } }}
    command=${[
      isChanged ? 'ritsem configs --alter' : 'ritsem configs --describe',
      option('--topic', topic.name),
      set.map(([name, value]) => ['--add-config', `${name}=${value.includes(',') ? `[${value}]` : value}`]),
      option('--delete-config', removed.join(',')),
    ]}>
    ${
      error
        ? html`<p class="refused" role="alert">${error}</p>`
        : !data
          ? html`<p class="muted">Loading…</p>`
          : html`<${Settings} values=${values} set=${setChanged} empty="This topic has no overrides." />`
    }
    ${loss.error && html`<p class="refused" role="alert">${loss.error}</p>`}
    ${deleting.length > 0 && html`<${PossibleLoss} topic=${topic} settings=${deleting} />`}
  <//>`;
}

function PossibleLoss({ topic, settings }) {
  const { data } = useAnswer(of(topic.name) + '/content');
  return html`<p class="loss">Changing ${settings.join(' and ')} can permanently delete records. The topic has <b>${data ? plural(data.records, 'record') : 'an unknown number of records'}</b>.</p>`;
}

function Grow({ topic, close }) {
  const [partitions, setPartitions] = useState(String(topic.partitions + 1));
  return html`<${ActionDialog} title=${'Add partitions to ' + topic.name} verb="Add partitions" close=${close}
    request=${{ method: 'POST', path: of(topic.name) + '/partitions', body: { partitions } }}
    command=${['ritsem topics --alter', option('--topic', topic.name), option('--partitions', partitions)]}>
    <${Field} label="New partition count" value=${partitions} set=${setPartitions} type="number" min=${topic.partitions + 1} required autofocus
      hint=${`Currently ${count(topic.partitions)}. Partitions cannot be removed later, and existing keys may map to different partitions.`} />
  <//>`;
}

// What is lost without the records of a topic.
function Loss({ topic, groups, fate }) {
  const { data, error } = useAnswer(of(topic.name) + '/content');
  const readers = !groups
    ? 'It is not known which groups read it.'
    : groups.length === 0
      ? 'No group reads it.'
      : `${plural(groups.length, 'group')} read${groups.length === 1 ? 's' : ''} it: ${groups
          .slice(0, 5)
          .map(one => one.group)
          .join(', ')}${groups.length > 5 ? ' …' : '.'}`;
  if (data?.records === 0) return html`<p>The topic is empty. ${readers}</p>`;
  return html`<p class="loss"><b>${data ? plural(data.records, 'record') : error ? 'An unknown number of records' : '… records'}</b>${topic.bytes != null && ` (${bytes(topic.bytes)} on all disks)`} will be ${fate}. ${readers}</p>`;
}

function Empty({ topic, groups, close }) {
  return html`<${ActionDialog} title=${'Empty ' + topic.name} verb="Delete all records" danger=${topic.name} close=${close}
    request=${{ method: 'DELETE', path: of(topic.name) + '/records' }}
    command=${['ritsem topics --empty', option('--topic', topic.name)]}>
    <${Loss} topic=${topic} groups=${groups} fate="permanently deleted" /><p class="muted">The topic and its settings remain.</p><//>`;
}

function Delete({ topic, groups, close }) {
  return html`<${ActionDialog} title=${'Delete ' + topic.name} verb="Delete topic" danger=${topic.name} close=${close} after=${() => go('/topics')}
    request=${{ method: 'DELETE', path: of(topic.name) }}
    command=${['ritsem topics --delete', option('--topic', topic.name)]}>
    <${Loss} topic=${topic} groups=${groups} fate="deleted" />
    <p class="muted">The Topics page lets you undelete the topic until it is purged: after a day by default, or when a disk is nearly full.</p><//>`;
}

// ---- Deleted topics

export function DeletedTopics() {
  const [version, setVersion] = useState(0);
  const search = useAddress().query.get('search') || '';
  const { data, error } = useAnswer('/api/deleted-topics?' + new URLSearchParams({ search }), version);
  const reload = () => setVersion(version + 1);
  if (error) return html`<p class="muted">Deleted topics cannot be listed: ${error}</p>`;
  return (
    data?.total > 0 &&
    html`<h2>Deleted topics</h2><div class="panel table"><table>
      <thead><tr><th>Topic</th><th class="number minor">Partitions</th><th>Deleted</th><th class="minor">Kept until</th><th></th></tr></thead>
      <tbody>${data.rows.map(
        row => html`<tr key=${row.id}><td title=${'Topic ID ' + row.id}>${row.name}</td>
        <td class="number minor">${count(row.partitions)}${row.lostPartitions > 0 && html` <span class="bad">(${count(row.lostPartitions)} without a copy)</span>`}</td>
        <td>${time(row.deletedAtMs)}</td><td class="minor">${time(row.purgeAtMs)}</td>
        <td class="number"><${ImmediateAction} name="undelete-topic" label="Undelete" method="POST" path=${`/api/deleted-topics/${row.id}/undelete`} after=${reload} />
          ${' '}<${Action} name="purge-topic" label="Purge" danger dialog=${Purge} topic=${row} after=${reload} /></td></tr>`,
      )}</tbody></table></div>
      ${data.total > data.rows.length && html`<p class="more muted">${count(data.rows.length)} of ${count(data.total)}</p>`}`
  );
}

function Purge({ topic, after, close }) {
  return html`<${ActionDialog} title=${'Purge ' + topic.name} verb="Purge topic" danger=${topic.name} close=${close} after=${after}
    request=${{ method: 'DELETE', path: '/api/deleted-topics/' + topic.id }}
    command=${['ritsem topics --purge', option('--topic-id', topic.id)]}>
    <p class="loss">The topic's records and group offsets will be permanently deleted.</p><//>`;
}

// ---- Settings, with what they mean

const CHOICES = 'String must be one of: ';

// What can be chosen for a setting; undefined if anything can be written. Lists can have all members.
function choices({ type, rules }) {
  if (type === 'boolean') return ['true', 'false'];
  const names = rules
    .find(rule => rule.startsWith(CHOICES))
    ?.slice(CHOICES.length)
    .split(', ');
  return names && type === 'list' ? [...names, names.join(',')] : names;
}

// values: by name, those that the topic has of its own
function Settings({ values, set, legend, empty }) {
  const { data: known = [] } = useAnswer('/api/topic-settings');
  const without = name => Object.fromEntries(Object.entries(values).filter(([other]) => other !== name));
  const add = name => name && set({ ...values, [name]: known.find(one => one.name === name).standard || '' });
  const names = Object.keys(values);
  return html`<fieldset aria-label="Settings">${legend && html`<legend>${legend}</legend>`}
    ${names.length === 0 && empty && html`<p class="muted">${empty}</p>`}
    ${names.map(name => {
      const setting = known.find(one => one.name === name) || { rules: [] };
      const numeric = /int|long|short|double/.test(setting.type);
      return html`<div class="setting" key=${name}>
        <${Field} label=${html`<span><span class="mono">${name}</span><span class="muted">${inUnits(name, values[name])}</span></span>`} value=${values[name]} set=${value => set({ ...values, [name]: value })} options=${choices(setting)}
          inputmode=${numeric ? 'numeric' : undefined} pattern=${numeric ? '-?[0-9.]+' : undefined} title=${numeric ? 'A number' : undefined}
          hint=${[
            setting.documentation,
            ...setting.rules.filter(rule => !rule.startsWith(CHOICES)).map(rule => rule + '.'),
            setting.standard != null && `Default: ${setting.standard || 'empty'}${inUnits(name, setting.standard)}.`,
          ]
            .filter(Boolean)
            .join(' ')} />
        <button type="button" class="plain" title="Use the default" aria-label=${`Remove ${name}`} onClick=${() => set(without(name))}>Remove</button></div>`;
    })}
    <select aria-label="Add a setting" value="" onChange=${event => {
      add(event.target.value);
      event.target.value = '';
    }}>
      <option value="">Add a setting…</option>${known.filter(one => !(one.name in values)).map(one => html`<option value=${one.name}>${one.name}</option>`)}</select>
  </fieldset>`;
}
