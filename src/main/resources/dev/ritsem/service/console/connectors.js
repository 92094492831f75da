// The connectors of Kafka Connect, with the cause of each failure.
import { Action, ActionDialog, WithPermissions } from '/actions.js';
import { html, Live, plural } from '/parts.js';

const COLOURS = { RUNNING: 'ok', FAILED: 'bad' };
const said = state => state.toLowerCase();
const State = ({ part }) => html`<span class=${COLOURS[part.state] || 'warn'}>${said(part.state)}</span>`;

export function ConnectorsPage() {
  return html`<${WithPermissions}><div class="head"><h1>Connectors</h1></div><${Live} path="/api/connectors">${({ connectors, missing }) => html`
    <div class="panel table">${connectors.length === 0 ? html`<p class="empty">${missing ? 'Not known.' : html`No connector runs. <code>ritsem connect</code> copies databases and files into topics, and back.`}</p>` : html`<table>
      <thead><tr><th>Connector</th><th>State</th><th class="minor">Worker</th><th></th></tr></thead>
      <tbody>${connectors.map(({ name, parts: [itself, ...tasks] }) => html`<tr key=${name}><td><b>${name}</b>${[itself, ...tasks].filter(part => part.error).map(part => html`
          <div class="small muted">${part.task == null ? '' : `Task ${part.task}: `}${part.error}</div>`)}</td>
        <td><${State} part=${itself} /><div class="small muted">${tasks.filter(part => part.state === 'RUNNING').length} of ${plural(tasks.length, 'task')}
          ${tasks.some(part => part.state === 'FAILED') && html`, <span class="bad">${tasks.filter(part => part.state === 'FAILED').length} failed</span>`}</div></td>
        <td class="minor">${itself.worker}</td>
        <td class="number"><${Action} name="restart-connector" label="Restart" dialog=${Restart} connector=${name} hasFailed=${[itself, ...tasks].some(part => part.state === 'FAILED')} /></td></tr>`)}</tbody></table>`}</div>
    ${missing && html`<p class="warn" role="status">Without ${missing}</p>`}`}<//><//>`;
}

function Restart({ connector, hasFailed, close }) {
  return html`<${ActionDialog} title=${'Restart ' + connector} verb="Restart" close=${close}
    request=${{ method: 'POST', path: `/api/connectors/${encodeURIComponent(connector)}/restart` }} command=${['ritsem connect restart', connector, hasFailed ? '--failed' : []]}>
    <p>${hasFailed ? 'What has failed starts again; the rest goes on.' : 'The connector and all of its tasks start again, where they have stopped.'}</p><//>`;
}
