// What users do with records: write one, and write old ones again.
import { Action, ActionDialog, Field, option, quote, useAnswer, written } from '/actions.js';
import { html, plural, useEffect, useState } from '/parts.js';

const of = topic => '/api/topics/' + encodeURIComponent(topic);

export const Produce = ({ topic, partitions }) =>
  html`<${Action} name="produce" label="Produce record" primary dialog=${Write} topic=${topic} partitions=${partitions} />`;

// JSON without the line breaks between its parts, because the tool sends each line as a record.
function oneLine(text) {
  if (!text.includes('\n')) return text;
  try {
    JSON.parse(text);
    return text.replace(/\s*\n\s*/g, ' ').trim();
  } catch {
    return text;
  }
}

function Write({ topic, partitions, close }) {
  const [key, setKey] = useState('');
  const { data: [schema] = [] } = useAnswer(of(topic) + '/schema');
  const [isPlain, setPlain] = useState(false);
  const withSchema = !!schema && !isPlain;
  const [typed, setText] = useState();
  const text = typed ?? (withSchema ? schema.example : '');
  const [headers, setHeaders] = useState('');
  const [partition, setPartition] = useState('');
  const [isTombstone, setTombstone] = useState(false);
  const value = isTombstone ? null : oneLine(text);
  const parts = [headers, key, isTombstone ? 'NONE' : value];
  const given = parts.filter((part, index) => part || index === 2);
  const command = value?.includes('\n')
    ? 'ritsem produce cannot send a multi-line value: it sends each line as a record.'
    : `printf '${given.map(() => '%s').join('\\t')}\\n' ${given.map(quote).join(' ')} | ` +
      written(
        [
          'ritsem produce',
          option('--topic', topic),
          option('--partition', partition),
          headers && ['--property', 'parse.headers=true'],
          key && ['--property', 'parse.key=true'],
          isTombstone && ['--property', 'null.marker=NONE'],
          withSchema && '--with-schema',
        ].filter(Boolean),
      );
  return html`<${ActionDialog} title=${'Produce a record to ' + topic} verb="Produce" close=${close} command=${command}
    request=${{
      method: 'POST',
      path: of(topic) + '/records',
      body: {
        key: key || null,
        value,
        partition,
        schema: withSchema,
        headers: headers
          .split(',')
          .filter(Boolean)
          .map(one => ({ name: one.split(':')[0], value: one.includes(':') ? one.slice(one.indexOf(':') + 1) : null })),
      },
    }}>
    <${Field} label="Key" value=${key} set=${setKey} autofocus placeholder="none" />
    ${!isTombstone && html`<${Field} label="Value" lines="8" class="mono" value=${text} set=${setText} />`}
    ${schema && !isTombstone && html`<label class="check"><input type="checkbox" checked=${withSchema} onChange=${event => setPlain(!event.target.checked)} />Serialize with the topic's latest schema (ID ${schema.id})</label>`}
    <label class="check"><input type="checkbox" checked=${isTombstone} onChange=${event => setTombstone(event.target.checked)} />Tombstone: compaction deletes the records with this key</label>
    <div class="row"><${Field} label="Headers" value=${headers} set=${setHeaders} placeholder="source:web,try:2" />
      <${Field} label="Partition" value=${partition} set=${setPartition} options=${[['', key ? 'by key' : 'any'], ...Array.from({ length: partitions }, (_, index) => [String(index), String(index)])]} /></div>
  <//>`;
}

// The topic from which a dead letter comes; undefined for other records.
const originOf = record =>
  ['__dlq.errors.topic', 'ritsem.dead.letter.topic']
    .map(name => record.headers.findLast(header => header.name === name && header.value.format !== 'null'))
    .find(Boolean)?.value.text;

// Nodes resend at most this many records per request.
const BATCH = 1000;

const placeOf = record => ({ partition: record.partition, offset: record.offset, origin: originOf(record) });

// search: finds the matches on all pages, if the records are the result of a filter
export const Resend = ({ records, search, label }) =>
  html`<${Action} name="resend" label=${label} dialog=${Again} records=${records} search=${search} />`;

function Again({ records: shown, search, close }) {
  const [page] = useState(shown); // a live page keeps changing behind the dialog
  const [all, setAll] = useState(); // {} during the search
  useEffect(() => all && search(placeOf, setAll), [!!all]);
  const records = all?.records || page.map(placeOf);
  const [to, setTo] = useState('');
  const { data: topics } = useAnswer('/api/topics?' + new URLSearchParams({ search: to }));
  const origins = [...new Set(records.map(record => record.origin))];
  const areLetters = !origins.includes(undefined);
  // In offset order, which preserves the order of each key whatever the timestamps are.
  const places = [...records]
    .sort((a, b) => a.partition - b.partition || a.offset - b.offset)
    .map(({ partition, offset }) => ({ partition, offset }));
  const bodies = Array.from({ length: Math.ceil(places.length / BATCH) }, (_, index) => ({
    to,
    origins: areLetters ? origins : [],
    records: places.slice(index * BATCH, (index + 1) * BATCH),
  }));
  return html`<${ActionDialog} title=${`Resend ${plural(records.length, 'record')}`} verb="Resend" close=${close} ready=${!all || all.records?.length > 0}
    request=${{ method: 'POST', path: of(page[0].topic) + '/resend', bodies, progress: sent => plural(Math.min(sent * BATCH, places.length), 'record') + ' resent.' }}
    command=${['ritsem resend', page[0].topic, '--records', places.map(one => `${one.partition}:${one.offset}`).join(','), to || !areLetters ? option('--to', to || 'TOPIC') : origins.map(origin => option('--origin', origin))]}>
    ${areLetters && !to && html`<p>These dead letters will be returned to <b>${origins.join(', ')}</b>, the origin in their headers. Anyone who can write to this topic can forge these headers.</p>`}
    <${Field} label="Target topic" value=${to} set=${setTo} list="topics" autofocus required=${!areLetters} placeholder=${areLetters ? origins.join(', ') : ''}
      hint=${areLetters ? 'Leave empty to return each original record to its source topic.' : 'The new records have the same key, value and headers, and a new timestamp.'} />
    <datalist id="topics">${topics?.rows.map(row => html`<option value=${row.name} />`)}</datalist>
    ${search && html`<label class="check"><input type="checkbox" checked=${!!all} onChange=${event => setAll(event.target.checked ? {} : undefined)} />Include the matches on all older and newer pages</label>`}
    ${all && !all.records && html`<p class=${all.error ? 'refused' : 'muted'} role="status">${all.error || 'Searching…'}</p>`}
  <//>`;
}
