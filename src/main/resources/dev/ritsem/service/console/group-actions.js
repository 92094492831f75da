// What users do with groups.
import { Action, ActionDialog, Field, option, useAnswer } from '/actions.js';
import { count, go, html, Live, plural, useState } from '/parts.js';

const of = name => '/api/groups/' + encodeURIComponent(name);
const isIdle = group => /^(Empty|Dead)$/.test(group.state);

export function GroupActions({ group }) {
  return html`<div class="actions">
    <${Action} name="reset-offsets" label="Reset offsets" dialog=${Reset} group=${group} />
    <${Action} name="delete-group" label="Delete" danger dialog=${Delete} group=${group} />
  </div>`;
}

const TARGETS = { earliest: 'Earliest', latest: 'Latest', time: 'Timestamp', shift: 'Shift by' };

function Reset({ group, close }) {
  const [to, setTo] = useState('earliest');
  const [topic, setTopic] = useState('');
  const [time, setTime] = useState('');
  const [shift, setShift] = useState('-100');
  const value = to === 'time' ? time && new Date(time).toISOString() : to === 'shift' ? shift : '';
  const isComplete = value || !/time|shift/.test(to);
  const { data, error, isOld } = useAnswer(
    isComplete && `${of(group.group)}/offsets?${new URLSearchParams({ to, value, topic })}`,
    group.state,
  );
  const changed = (data || []).filter(one => one.from !== one.to);
  const topics = [...new Set(group.partitions.map(one => one.topic))].sort();
  // Partitions without an offset cannot be shifted, so the command names the others.
  const shifted = [...new Set((data || []).map(one => one.topic))].map(name => [
    '--topic',
    `${name}:${data.filter(one => one.topic === name).map(one => one.partition)}`,
  ]);
  return html`<${ActionDialog} title=${'Reset offsets of ' + group.group} verb=${changed.length ? `Reset ${plural(changed.length, 'offset')}` : 'Reset offsets'} danger close=${close}
    ready=${isIdle(group) && !isOld && changed.length > 0} request=${{ method: 'POST', path: of(group.group) + '/offsets', body: { offsets: changed } }}
    command=${[
      'ritsem groups --reset-offsets',
      option('--group', group.group),
      to === 'shift' && data ? shifted : topic ? option('--topic', topic) : '--all-topics',
      to === 'time'
        ? option('--to-datetime', value || 'TIME')
        : to === 'shift'
          ? option('--shift-by', value)
          : '--to-' + to,
      '--execute',
    ]}>
    ${!isIdle(group) && html`<p class="loss">The group has active members. Stop them first.</p>`}
    <div class="row">
      <${Field} label="Reset to" value=${to} set=${setTo} options=${Object.entries(TARGETS)} autofocus />
      ${to === 'time' && html`<${Field} label="Local time" value=${time} set=${setTime} type="datetime-local" step="1" required />`}
      ${to === 'shift' && html`<${Field} label="Records" value=${shift} set=${setShift} required pattern="-?[0-9]+" title="A whole number" hint="A negative number rewinds" />`}
      <${Field} label="Topic" value=${topic} set=${setTopic} options=${[['', 'All topics'], ...topics.map(name => [name, name])]} />
    </div>
    <${Preview} steps=${isOld ? undefined : data} error=${error} />
  <//>`;
}

// What would change: partition, from, to, difference.
function Preview({ steps, error }) {
  if (error) return html`<p class="refused" role="alert">${error}</p>`;
  if (!steps) return html`<p class="muted">…</p>`;
  const known = steps.filter(one => one.from != null);
  const again = known.reduce((sum, one) => sum + Math.max(0, one.from - one.to), 0);
  const skipped = known.reduce((sum, one) => sum + Math.max(0, one.to - one.from), 0);
  return html`<p role="status">${
    again === 0 && skipped === 0
      ? 'No records will be read again or skipped.'
      : [
          again && `${plural(again, 'record')} will be read again`,
          skipped && `${plural(skipped, 'record')} will be skipped`,
        ]
          .filter(Boolean)
          .join(', ') + '.'
  }</p>
    <div class="panel table preview"><table><thead><tr><th>Partition</th><th class="number">From</th><th class="number">To</th><th class="number">Difference</th></tr></thead>
      <tbody>${steps.slice(0, 500).map(
        one => html`<tr><td>${one.topic} ${one.partition}</td><td class="number">${count(one.from)}</td><td class="number">${count(one.to)}</td>
        <td class=${'number ' + (one.from == null || one.to === one.from ? 'muted' : '')}>${one.from == null ? 'new' : one.to === one.from ? '–' : (one.to > one.from ? '+' : '−') + count(Math.abs(one.to - one.from))}</td></tr>`,
      )}</tbody></table></div>`;
}

function Delete({ group, close }) {
  return html`<${ActionDialog} title=${'Delete group ' + group.group} verb="Delete group" danger=${group.group} close=${close} after=${() => go('/groups')}
    request=${{ method: 'DELETE', path: of(group.group) }} command=${['ritsem groups --delete', option('--group', group.group)]}>
    <p class="loss">This deletes the committed offsets of <b>${plural(group.partitions.filter(one => one.committed >= 0).length, 'partition')}</b>. If the consumers return, they start according to
      <code>auto.offset.reset</code>.${!isIdle(group) && ' The group still has active members. Stop them first.'}</p><//>`;
}

// The members of a group of consumers.
export function Members({ group }) {
  return html`<h2>Members</h2><${Live} path=${of(group.group) + '/members'}>${members => html`
    <div class="panel table">${
      members.length === 0
        ? html`<p class="empty">The group has no members.</p>`
        : html`<table>
      <thead><tr><th>Client ID</th><th>Address</th><th class="number">Partitions</th><th></th></tr></thead>
      <tbody>${members.map(
        member => html`<tr key=${member.id}><td title=${member.id}>${member.instance || member.client}</td><td>${member.host}</td>
        <td class="number">${count(member.partitions)}</td>
        <td class="number"><${Action} name="remove-member" label="Remove" danger dialog=${Remove} group=${group} member=${member} /></td></tr>`,
      )}</tbody></table>`
    }</div>`}<//>`;
}

function Remove({ group, member, close }) {
  return html`<${ActionDialog} title=${'Remove ' + (member.instance || member.client)} verb="Remove member" danger close=${close}
    request=${{ method: 'DELETE', path: `${of(group.group)}/members/${encodeURIComponent(member.id)}` }}
    command=${['ritsem groups', option('--remove-member', member.id), option('--group', group.group)]}>
    <p>Its ${member.partitions == null ? 'partitions' : plural(member.partitions, 'partition')} will be reassigned. Use this for a member that crashed without leaving the group; a running member rejoins.</p><//>`;
}
