// The effective settings of a topic, node or connector.
import { useAnswer } from '/actions.js';
import { bytes, duration, html, Search, useAddress } from '/parts.js';

const SOURCES = {
  DYNAMIC_TOPIC_CONFIG: 'Topic override',
  DYNAMIC_BROKER_CONFIG: 'Node override',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'Cluster default',
  STATIC_BROKER_CONFIG: 'Node configuration',
  DEFAULT_CONFIG: 'Default',
};

// A large number in a readable unit: ' = 7 d' for 604800000 ms.
export function inUnits(name, value) {
  if (!/^\d+$/.test(value) || +value < 1000 || +value > 1e15) return '';
  return name.endsWith('.ms')
    ? ' = ' + duration(value / 1000).replace(/ 0 (h|min)$/, '')
    : name.endsWith('bytes')
      ? ' = ' + bytes(+value)
      : '';
}

const isSet = setting => !!setting.source && setting.source !== 'DEFAULT_CONFIG';

// Settings that differ from the default come first. The table reloads when `version` changes.
export function SettingsTable({ path, version, children }) {
  const search = (useAddress().query.get('search') || '').toLowerCase();
  const { data, error } = useAnswer(path, version);
  const rows = (data || []).filter(one => one.name.toLowerCase().includes(search)).sort((a, b) => isSet(b) - isSet(a));
  return html`<div class="status"><${Search} hint="Search settings" />${children}</div>
    <div class="panel table">${
      rows.length === 0
        ? html`<p class="empty">${error || (data ? 'No settings found.' : 'Loading…')}</p>`
        : html`<table class="settings">
      <thead><tr><th>Setting</th><th>Value</th>${rows[0].source && html`<th class="minor">Source</th>`}</tr></thead>
      <tbody>${rows.map(
        one => html`<tr key=${one.name}><td><span class="mono">${one.name}</span><div class="small muted minor">${one.documentation}</div></td>
        <td class="mono">${one.sensitive ? html`<i class="muted">hidden</i>` : one.value || html`<span class="muted">–</span>`}<span class="muted">${inUnits(one.name, one.value)}</span></td>
        ${one.source && html`<td class="minor small"><span class=${isSet(one) ? 'badge accent' : 'muted'}>${SOURCES[one.source] || 'Unknown'}</span></td>`}</tr>`,
      )}</tbody></table>`
    }</div>`;
}

export const NodePage = ({ name }) =>
  html`<div class="head"><h1>Node ${name}</h1></div><${SettingsTable} path=${`/api/nodes/${encodeURIComponent(name)}/settings`} />`;
