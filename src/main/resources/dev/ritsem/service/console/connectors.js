// Kafka Connect's connectors, their tasks and their settings.
import { Action, ActionDialog, Field, WithPermissions } from '/actions.js';
import { member, parseJson } from '/json.js';
import { go, html, Live, useState } from '/parts.js';
import { SettingsTable } from '/settings.js';

const COLOURS = { RUNNING: 'ok', FAILED: 'bad' };
const of = name => '/api/connectors/' + encodeURIComponent(name);
const inState = (parts, state) => parts.filter(part => part.state === state).length;
const State = ({ part }) =>
  html`<span class=${'badge ' + (COLOURS[part.state] || 'warn')}>${part.state.toLowerCase()}</span>`;

export function ConnectorsPage() {
  return html`<${WithPermissions}><div class="head"><h1 class="grow">Connectors</h1><${Action} name="create-connector" label="Create connector" primary dialog=${Create} /></div>
    <${Live} path="/api/connectors">${({ connectors, missing }) => html`
    <div class="panel table">${
      connectors.length === 0
        ? html`<p class="empty">${missing ? 'Unknown.' : html`No connectors. To start a Kafka Connect worker, run <code>ritsem connect start</code>.`}</p>`
        : html`<table>
      <thead><tr><th>Connector</th><th>State</th><th>Tasks</th><th class="minor">Worker</th></tr></thead>
      <tbody>${connectors.map(
        ({ name, parts, parts: [itself, ...tasks] }) => html`<tr key=${name}>
        <td><a href=${'/connectors/' + encodeURIComponent(name)}>${name}</a><div class="small muted">${parts.find(part => part.error)?.error}</div></td>
        <td><${State} part=${itself} /></td>
        <td>${inState(tasks, 'RUNNING')} of ${tasks.length} running${inState(tasks, 'FAILED') > 0 && html`, <span class="bad">${inState(tasks, 'FAILED')} failed</span>`}</td>
        <td class="minor">${itself.worker}</td></tr>`,
      )}</tbody></table>`
    }</div>
    ${missing && html`<p class="warn" role="status">Could not read ${missing}</p>`}`}<//><//>`;
}

export function ConnectorPage({ name }) {
  return html`<${WithPermissions}><${Live} path="/api/connectors">${({ connectors, missing }) => {
    const parts = connectors.find(one => one.name === name)?.parts;
    if (!parts)
      return html`<p class="empty">${missing ? 'Could not read ' + missing : `Connector ${name} does not exist.`}</p>`;
    return html`<div class="head"><h1 class="name">${name}</h1><div class="actions">
        ${[/PAUSED|STOPPED/.test(parts[0].state) ? 'Resume' : 'Pause', 'Restart'].map(
          verb => html`
          <${Action} key=${verb} name=${verb.toLowerCase() + '-connector'} label=${verb} dialog=${Command} verb=${verb} connector=${name} onlyFailed=${verb === 'Restart' && inState(parts, 'FAILED') > 0} />`,
        )}
        <${Action} name="delete-connector" label="Delete" danger dialog=${Delete} connector=${name} /></div></div>
      <div class="panel table"><table><thead><tr><th>Instance</th><th>State</th><th class="minor">Worker</th><th>Error</th></tr></thead>
        <tbody>${parts.map(
          part => html`<tr><td>${part.task == null ? 'Connector' : 'Task ' + part.task}</td><td><${State} part=${part} /></td>
          <td class="minor">${part.worker}</td><td class="small">${part.error || '–'}</td></tr>`,
        )}</tbody></table></div>
      <h2>Settings</h2><${SettingsTable} path=${of(name) + '/settings'} />`;
  }}<//><//>`;
}

const EFFECTS = {
  Pause: 'The tasks stop processing records until you resume the connector.',
  Resume: 'The tasks continue where they left off.',
  Restart: 'The connector and all its tasks restart from their committed offsets.',
};

function Command({ verb, connector, onlyFailed, close }) {
  return html`<${ActionDialog} title=${`${verb} ${connector}`} verb=${verb} close=${close}
    request=${{ method: 'POST', path: `${of(connector)}/${verb.toLowerCase()}` }} command=${['ritsem connect ' + verb.toLowerCase(), connector, onlyFailed ? '--failed' : []]}>
    <p>${onlyFailed ? 'Only the failed instances restart.' : EFFECTS[verb]}</p><//>`;
}

function Delete({ connector, close }) {
  return html`<${ActionDialog} title=${'Delete ' + connector} verb="Delete connector" danger=${connector} close=${close} after=${() => go('/connectors')}
    request=${{ method: 'DELETE', path: of(connector) }} command=${['ritsem connect delete', connector]}>
    <p class="loss">The connector stops and its settings are deleted. Its topics and offsets remain.</p><//>`;
}

const EXAMPLE =
  // biome-ignore lint/suspicious/noTemplateCurlyInString: this is the syntax of Kafka's config providers.
  '{\n  "connector.class": "io.debezium.connector.postgresql.PostgresConnector",\n  "database.password": "${env:DB_PASSWORD}"\n}';

// Accepts a flat object of settings, or { name, config } as in Connect's REST API.
function configOf(text) {
  const tree = parseJson(text);
  const config = member(tree, 'config') || tree;
  return (
    config?.text[0] === '{' &&
    Object.fromEntries(
      config.children
        .filter(one => one.text !== 'null')
        .map(one => [JSON.parse(one.key), one.text[0] === '"' ? JSON.parse(one.text) : one.text]),
    )
  );
}

function Create({ close }) {
  const [name, setName] = useState('');
  const [text, setText] = useState('');
  const config = configOf(text);
  return html`<${ActionDialog} title="Create a connector" verb="Create connector" close=${close} ready=${!!config}
    request=${{ method: 'POST', path: '/api/connectors', body: { name, config } }} command=${['ritsem connect apply', (name || 'NAME') + '.json']}>
    <${Field} label="Name" value=${name} set=${setName} required autofocus />
    <${Field} label="Settings" lines="10" class="mono" value=${text} set=${setText} required placeholder=${EXAMPLE}
      hint=${text && !config ? 'This is not a valid JSON object.' : 'A JSON object. The worker validates the settings before it creates the connector.'} /><//>`;
}
