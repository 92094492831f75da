// The schemas of the cluster's registry.
import { Action, ActionDialog, Field, useAnswer, WithPermissions } from '/actions.js';
import { indented, JsonText, parseJson } from '/json.js';
import { change, count, go, html, plural, request, Search, useAddress, useEffect, useState } from '/parts.js';

const of = subject => '/registry/subjects/' + encodeURIComponent(subject);
const topicOf = subject => subject.replace(/^:\.[^:]*:/, '').replace(/(.)-(key|value)$/, '$1');

// Schemas without a type are Avro, as in Confluent's API.
const typeOf = schema => ({ PROTOBUF: 'Protobuf', JSON: 'JSON Schema' })[schema.schemaType] || 'Avro';

export function SchemasPage() {
  const { query } = useAddress();
  const search = (query.get('search') || '').toLowerCase();
  const { data, error } = useAnswer('/registry/schemas?latestOnly=true');
  const rows = (data || []).filter(one => one.subject.toLowerCase().includes(search));
  return html`<${WithPermissions}><div class="head"><h1 class="grow">Schemas</h1><${Search} hint="Search subjects" /><${Action} name="register-schema" label="Register schema" primary dialog=${Register} /></div>
    ${
      error
        ? html`<p class="empty">${error}</p>`
        : !data
          ? html`<p class="empty">Loading…</p>`
          : html`<div class="panel table">${
              rows.length === 0
                ? html`<p class="empty">${data.length === 0 ? 'No schemas found that you can access.' : 'No subjects found.'}</p>`
                : html`<table>
      <thead><tr><th>Subject</th><th>Type</th><th class="number">Version</th><th class="number minor">ID</th></tr></thead>
      <tbody>${rows.slice(0, 500).map(
        one => html`<tr><td><a href=${'/schemas/' + encodeURIComponent(one.subject)}>${one.subject}</a></td><td>${typeOf(one)}</td>
        <td class="number">${count(one.version)}</td><td class="number minor">${one.id}</td></tr>`,
      )}</tbody></table>`
            }</div>
      ${rows.length > 500 && html`<p class="muted">Showing the first 500 of ${count(rows.length)}.</p>`}`
    }<//>`;
}

export function SchemaPage({ name }) {
  const { query } = useAddress();
  const { data: versions, error } = useAnswer(of(name) + '/versions?at=' + (query.get('at') || ''));
  if (error) return html`<p class="empty">${error}</p>`;
  if (!versions) return html`<p class="empty">Loading…</p>`;
  const newest = versions[versions.length - 1];
  const to = +(query.get('to') || newest);
  const from = +(query.get('from') || versions[versions.indexOf(to) - 1] || to);
  return html`<${WithPermissions} about=${{ topic: topicOf(name) }}><div class="head"><h1 class="name">${name}</h1><div class="actions">
      <${Action} name="register-schema" label="Register a version" dialog=${Register} subject=${name} />
      <${Action} name="delete-schemas" label="Delete" danger dialog=${Delete} subject=${name} versions=${versions} /></div></div>
    <${Compatibility} subject=${name} />
    ${
      versions.length > 1 &&
      html`<div class="versions"><${Field} label="Version" value=${from} set=${value => change('from', value)} options=${versions} />
      <${Field} label="compared with" value=${to} set=${value => change('to', value)} options=${versions} /></div>`
    }
    <${Comparison} subject=${name} from=${from} to=${to} /><//>`;
}

const LEVELS = {
  BACKWARD: 'A new schema must be able to read data written with the latest version.',
  BACKWARD_TRANSITIVE: 'A new schema must be able to read data written with any earlier version.',
  FORWARD: 'The latest version must be able to read data written with a new schema.',
  FORWARD_TRANSITIVE: 'All earlier versions must be able to read data written with a new schema.',
  FULL: 'A new schema must be backward and forward compatible with the latest version.',
  FULL_TRANSITIVE: 'A new schema must be backward and forward compatible with all earlier versions.',
  NONE: 'New schemas are not checked, and can break consumers.',
};

function Compatibility({ subject }) {
  const [version, setVersion] = useState(0);
  const { data, error } = useAnswer(`/registry/config/${encodeURIComponent(subject)}?defaultToGlobal=true`, version);
  const level = data?.compatibilityLevel;
  return html`<div class="status panel level"><p>Compatibility: <b>${level}</b> <span class="muted small">${error || LEVELS[level]}</span></p>
    ${data && html`<${Action} name="change-compatibility" label="Change" dialog=${ChangeLevel} subject=${subject} current=${level} after=${() => setVersion(version + 1)} />`}</div>`;
}

function ChangeLevel({ subject, current, after, close }) {
  const [compatibility, setCompatibility] = useState(current);
  return html`<${ActionDialog} title=${'Compatibility of ' + subject} verb="Save" close=${close} after=${after} ready=${compatibility !== current}
    request=${{ method: 'PUT', path: `/api/schemas/${encodeURIComponent(subject)}/compatibility`, body: { compatibility } }}
    command=${['curl -X PUT --json', JSON.stringify({ compatibility }), `${location.origin}/registry/config/${encodeURIComponent(subject)}`]}>
    <${Field} label="Compatibility level" value=${compatibility} set=${setCompatibility} options=${Object.keys(LEVELS)} hint=${LEVELS[compatibility]} autofocus /><//>`;
}

// The text of a version on lines that can be compared.
function lines({ schema, schemaType }) {
  const tree = schemaType !== 'PROTOBUF' && parseJson(schema);
  return (tree ? indented(tree) : schema).split('\n');
}

const LINES_MAX = 3000;

// Two texts side by side: pairs of lines, of which one is missing where they differ.
export function sideBySide(old, fresh) {
  if (old.length * fresh.length > LINES_MAX * LINES_MAX)
    return old
      .map((line, index) => [line, fresh[index]])
      .concat(fresh.slice(old.length).map(line => [undefined, line]));
  // common[i][j]: the length of the longest common part of what follows
  const common = Array.from({ length: old.length + 1 }, () => new Uint16Array(fresh.length + 1));
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = fresh.length - 1; j >= 0; j--)
      common[i][j] = old[i] === fresh[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
  }
  const rows = [];
  let removed = [];
  let added = [];
  const flush = () => {
    for (let k = 0; k < Math.max(removed.length, added.length); k++) rows.push([removed[k], added[k]]);
    removed = [];
    added = [];
  };
  let i = 0;
  let j = 0;
  while (i < old.length || j < fresh.length) {
    if (i < old.length && j < fresh.length && old[i] === fresh[j]) {
      flush();
      rows.push([old[i++], fresh[j++]]);
    } else if (j >= fresh.length || (i < old.length && common[i + 1][j] >= common[i][j + 1])) removed.push(old[i++]);
    else added.push(fresh[j++]);
  }
  flush();
  return rows;
}

function Comparison({ subject, from, to }) {
  const [showsAll, setShowsAll] = useState(false);
  const { data: old, error } = useAnswer(`${of(subject)}/versions/${from}`);
  const { data: fresh, error: other } = useAnswer(`${of(subject)}/versions/${to}`);
  if (error || other) return html`<p class="empty">${error || other}</p>`;
  if (!old || !fresh) return html`<p class="empty">Loading…</p>`;
  const title = schema => `Version ${schema.version}, ID ${schema.id}, ${typeOf(schema)}`;
  if (from === to)
    return html`<p class="muted small">${title(fresh)}</p><div class="panel diff"><pre>${lines(fresh).map(line => html`${coloured(line)}${'\n'}`)}</pre></div>`;
  const rows = sideBySide(lines(old), lines(fresh));
  const changed = rows.filter(([left, right]) => left !== right).length;
  return html`<p class="muted small" role="status">${changed === 0 ? 'Both versions have the same text.' : `${plural(changed, 'line')} differ${changed === 1 ? 's' : ''}.`}</p>
    <div class="panel diff"><table><thead><tr><th>${title(old)}</th><th>${title(fresh)}</th></tr></thead>
      <tbody>${folded(rows, changed === 0 || showsAll).map(row =>
        row.hidden
          ? html`<tr><td colspan="2" class="none"><button class="folded" onClick=${() => setShowsAll(true)}>Show ${plural(row.hidden, 'equal line')}</button></td></tr>`
          : html`<${LinePair} left=${row[0]} right=${row[1]} />`,
      )}</tbody></table></div>`;
}

const coloured = line => line != null && html`<${JsonText} text=${line} />`;

const LinePair = ({ left, right }) =>
  html`<tr><td class=${left === right ? '' : left == null ? 'none' : 'removed'}>${coloured(left)}</td><td class=${left === right ? '' : right == null ? 'none' : 'added'}>${coloured(right)}</td></tr>`;

const CONTEXT_LINES = 3;

// Replaces equal lines that are far from a change with their number, so that the changes are on the screen.
function folded(rows, showsAll) {
  const shown = [];
  rows.forEach((row, index) => {
    const near = rows.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1);
    if (showsAll || near.some(([left, right]) => left !== right)) shown.push(row);
    else if (shown.at(-1)?.hidden) shown.at(-1).hidden++;
    else shown.push({ hidden: 1 });
  });
  return shown;
}

const FILES = { AVRO: 'avsc', PROTOBUF: 'proto', JSON: 'json' };

function Register({ subject, close }) {
  const [name, setName] = useState(subject || '');
  const { data: latest } = useAnswer(subject && of(subject) + '/versions/latest');
  const [schemaType = latest?.schemaType || 'AVRO', setType] = useState();
  const [schema = latest ? lines(latest).join('\n') : '', setSchema] = useState();
  const [check, setCheck] = useState({});
  useEffect(() => setCheck({}), [name, schemaType, schema]);
  const body = { schemaType, schema, references: latest?.references };
  const examine = async () => {
    setCheck({ busy: true });
    try {
      const response = await request(
        `/registry/compatibility/subjects/${encodeURIComponent(name)}/versions?verbose=true`,
        { method: 'POST', body: JSON.stringify(body) },
      );
      const answer = await response.json();
      setCheck(
        response.status === 404
          ? { ok: `${name} is a new subject, so any valid schema is accepted.` }
          : !response.ok
            ? { problems: [answer.message] }
            : answer.is_compatible
              ? { ok: `The schema is compatible with ${name}.` }
              : { problems: answer.messages },
      );
    } catch {
      setCheck({ problems: ['The node is not responding.'] });
    }
  };
  const file = (name || 'schema') + '.' + FILES[schemaType];
  return html`<${ActionDialog} title=${subject ? 'Register a version of ' + subject : 'Register a schema'} verb="Register" close=${close} ready=${!!check.ok}
    after=${() => go(`/schemas/${encodeURIComponent(name)}?at=${Date.now()}`)} request=${{ method: 'POST', path: '/api/schemas/' + encodeURIComponent(name), body }}
    command=${['ritsem schemas register', name || 'SUBJECT', file]}>
    ${!subject && html`<${Field} label="Subject" value=${name} set=${setName} required autofocus hint="For the topic orders, use orders-value or orders-key." />`}
    <${Field} label="Type" value=${schemaType} set=${setType} options=${[['AVRO', 'Avro'], ['PROTOBUF', 'Protobuf'], ['JSON', 'JSON Schema']]} />
    <${Field} label="Schema" lines="12" class="mono" value=${schema} set=${setSchema} required />
    <div><button type="button" class="plain" disabled=${!name || !schema.trim() || check.busy} onClick=${examine}>Check</button>
      <span class="muted small"> Check compatibility before you register the schema.</span></div>
    ${check.ok && html`<p class="ok" role="status">${check.ok}</p>`}
    ${check.problems && html`<div class="refused" role="alert"><p>The schema cannot be registered under ${name}:</p><ul>${check.problems.map(problem => html`<li>${problem}</li>`)}</ul></div>`}
  <//>`;
}

function Delete({ subject, versions, close }) {
  return html`<${ActionDialog} title=${'Delete ' + subject} verb="Delete subject" danger=${subject} close=${close} after=${() => go('/schemas')}
    request=${{ method: 'DELETE', path: '/api/schemas/' + encodeURIComponent(subject) }} command=${['ritsem schemas delete', subject]}>
    <p class="loss">${plural(versions.length, 'version')} will be deleted. Existing records remain readable. Producers must register their schema again.</p><//>`;
}
