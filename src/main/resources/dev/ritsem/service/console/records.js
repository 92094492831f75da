// The record browser. Its position, filter and display options are in the address, so every page can be shared.
import { useMemo } from '/lib/preact.js';
import { Copy, Field } from '/actions.js';
import { JsonLine, JsonTree, member, parseJson } from '/json.js';
import {
  bytes,
  change,
  count,
  Current,
  go,
  html,
  listen,
  plural,
  useAddress,
  useContext,
  useEffect,
  useRef,
  useState,
  withParameters,
} from '/parts.js';
import { Resend } from '/record-actions.js';

const POLL_MS = 1500;
const PREVIEW_MAX = 240;
const MATCHES_MAX = 10000;
const DOWNLOAD_BYTES_MAX = 500e6;

// Nodes accept request lines of 8 KB, and a cursor has one offset per partition.
const CURSOR_LENGTH_MAX = 6000;

const STARTS = [
  ['newest', 'Newest'],
  ['oldest', 'Oldest'],
  ['offset', 'Offset'],
  ['time', 'Time'],
];
const DECODERS = [
  ['auto', 'Auto'],
  ['string', 'String'],
  ['hex', 'Hex'],
  ['base64', 'Base64'],
  ['integer', 'Integer'],
  ['float', 'Float'],
];
const OPERATIONS = { '"c"': 'insert', '"u"': 'update', '"d"': 'delete', '"r"': 'snapshot', '"t"': 'truncate' };
const FIRST_PAGE = { older: '', newer: '' };

const idOf = record => record.partition + ':' + record.offset;
const startOf = view => (view.offset ? 'offset' : view.time ? 'time' : view.from || 'newest');

// An ISO time in the browser's time zone. Producers can set any timestamp, even one that is no date.
function localTime(ms) {
  const shifted = new Date(ms - new Date(ms).getTimezoneOffset() * 60000);
  return ms < 0 || Number.isNaN(shifted.getTime()) ? String(ms) : shifted.toISOString().slice(0, -1);
}

// ---- Reading

// Calls `receive` with interim pages and the final one, or with { error }. Returns a function that cancels the search.
function readPage(topic, parameters, receive) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
  const stop = listen(`/api/records/${encodeURIComponent(topic)}?${query}`, {
    records: ({ rows, ...page }) => {
      if (page.done) stop();
      receive({ ...page, records: rows.map(({ record, ...more }) => ({ ...record, ...more })) });
    },
    fault: ({ error }) => {
      stop();
      receive({ error, records: [] });
    },
  });
  return stop;
}

// Why a page may lack records.
const warningsOf = page =>
  [...(page.missing || []), page.warning, page.error, !page.done && 'the search has not finished'].filter(Boolean);

function truncationOf(records) {
  const truncated = records.filter(record => record.truncated).length;
  return truncated > 0 ? [plural(truncated, 'record') + ' truncated'] : [];
}

const isResendable = record => !/ABORTED|PENDING/.test(record.transaction);

// Reads one page after the other, newest first, while `receive` returns true. Returns a function that cancels it.
function readPages(topic, parameters, receive) {
  let stop;
  const read = cursor => {
    stop = readPage(topic, { ...parameters, size: 1000, backward: true, cursor }, page => {
      if ((page.done || page.error) && receive(page) && page.hasOlder) read(page.older.join('.'));
    });
  };
  read();
  return () => stop();
}

// Reads all pages of a search, and calls `receive` once: with { records } reduced by `keep`, or with { error }. Returns a function that cancels it.
function readAll(topic, parameters, keep, receive) {
  const records = [];
  return readPages(topic, parameters, page => {
    records.push(...page.records.filter(isResendable).map(keep));
    const [warning] = warningsOf(page);
    if (warning) receive({ error: 'The search is incomplete: ' + warning });
    else if (records.length > MATCHES_MAX)
      receive({ error: `More than ${count(MATCHES_MAX)} records match. Narrow the filter.` });
    else if (!page.hasOlder) receive({ records });
    else return true;
    return false;
  });
}

// Puts new records on top of a page, and moves its cursor past the records that drop off.
function prepend(fresh, page, { size, partition }) {
  if (fresh.hasOlder) return fresh;
  const records = [...fresh.records, ...page.records];
  const dropped = records.splice(size).reverse();
  const older = fresh.older.map((offset, index) => page.older[index] ?? offset);
  dropped.forEach(record => {
    older[partition ? 0 : record.partition] = record.offset + 1;
  });
  return {
    ...fresh,
    records,
    older,
    warning: page.warning || fresh.warning,
    hasOlder: page.hasOlder || dropped.length > 0,
    searched: page.searched + fresh.searched,
  };
}

// The page for some parameters. While `isLive`, new records are added to it.
function usePage(topic, parameters, isLive, attempt) {
  const request = JSON.stringify([parameters, attempt]);
  const [state, setState] = useState({});
  const page = state.request === request ? state.page : { records: [] };
  useEffect(() => readPage(topic, parameters, next => setState({ request, page: next })), [request]);
  useEffect(() => {
    if (!isLive || !page.done) return;
    const show = next => setState({ request, page: next });
    // Missing partitions and pending transactions can change what is already shown. A filter makes it too expensive to reread it all.
    const isUnsettled =
      !parameters.where && (page.missing.length > 0 || page.records.some(record => record.transaction === 'PENDING'));
    let stop;
    const timer = setTimeout(() => {
      if (document.hidden) show({ ...page });
      else
        stop = readPage(topic, { ...parameters, floor: !isUnsettled && page.newer.join('.') }, fresh => {
          if (fresh.error) show({ ...page, error: fresh.error });
          else if (!fresh.done) return;
          else if (isUnsettled) show(fresh);
          else show(fresh.missing.length > 0 ? { ...page, missing: fresh.missing } : prepend(fresh, page, parameters));
        });
    }, POLL_MS);
    return () => {
      clearTimeout(timer);
      stop?.();
    };
  }, [state, request, isLive]);
  return page;
}

// ---- The browser

export function RecordBrowser({ topic, partitions }) {
  const view = Object.fromEntries(useAddress().query);
  const { where, partition, keys, values, size = '50' } = view;
  const [paused, setPaused] = useState(false);
  const [attempt, setAttempt] = useState(0);
  const isCurrent = useContext(Current);
  const isNewestFirst = startOf(view) === 'newest';
  const cursor = view.older || view.newer;
  const backward = cursor ? !!view.older : isNewestFirst;
  const isPageable = useRef(true);
  const canFollow = isNewestFirst && !cursor && isPageable.current;
  const page = usePage(
    topic,
    { where, partition, keys, values, size, backward, cursor: cursor || view.offset, time: !cursor && view.time },
    canFollow && !paused,
    attempt,
  );
  isPageable.current = !page.done || page.newer.join('.').length <= CURSOR_LENGTH_MAX;
  const records = backward === isNewestFirst ? page.records : [...page.records].reverse();
  const resendable = records.filter(isResendable);
  const search =
    where &&
    isPageable.current &&
    ((keep, receive) => readAll(topic, { where, partition, keys, values }, keep, receive));
  const isSearching = !page.done && !page.error;
  const turn = (
    label,
    direction,
    isPossible,
  ) => html`<button class="plain" disabled=${!page.done || !isPossible || !isPageable.current}
    onClick=${() => {
      go(withParameters({ ...FIRST_PAGE, [direction]: page[direction].join('.') }));
      scrollTo(0, 0);
    }}>${label}</button>`;
  const pager = () =>
    isNewestFirst
      ? [turn('← Newer', 'newer', page.hasNewer), turn('Older →', 'older', page.hasOlder)]
      : [turn('← Older', 'older', page.hasOlder), turn('Newer →', 'newer', page.hasNewer)];
  return html`<${Position} view=${view} partitions=${partitions} again=${() => setAttempt(attempt + 1)} />
    <div class="status">
      <p class="muted small">${page.error ? html`<span class="bad" role="alert">${page.error}</span>` : summary(page, where, backward)}
        ${page.done && canFollow && (paused || !isCurrent ? html`<span class="badge">Paused</span>` : html`<span class="badge ok">Live</span>`)}</p>
      <div class="actions">
        ${canFollow && html`<button class="plain" onClick=${() => setPaused(!paused)}>${paused ? 'Resume' : 'Pause'}</button>`}
        ${page.done && resendable.length > 0 && (where || !canFollow) && html`<${Resend} records=${resendable} search=${search} label="Resend page" />`}
        <${Display} view=${view} />
        <button class="plain" disabled=${records.length === 0} onClick=${() => download(topic + '.json', JSON.stringify({ warnings: [...warningsOf(page), ...truncationOf(records)], hasOlder: page.hasOlder, hasNewer: page.hasNewer, records }, null, 2))}>Download</button>
        ${where && isPageable.current && html`<${DownloadAll} key=${[where, partition, keys, values].join()} topic=${topic} parameters=${{ where, partition, keys, values }} />`}
        ${pager()}</div></div>
    ${isSearching && page.total > 0 && html`<progress max=${page.total} value=${page.searched}></progress>`}
    ${page.missing?.length > 0 && html`<p class="bad small">Some records are missing: ${page.missing.slice(0, 5).join('; ')}${page.missing.length > 5 && '; …'}</p>`}
    ${page.warning && html`<p class="warn small">Results may be incomplete: ${page.warning}.</p>`}
    ${!isPageable.current && html`<p class="warn small">This topic has too many partitions to page through all at once. Choose a partition.</p>`}
    <div class="panel table">${
      records.length === 0
        ? html`<p class="empty">${isSearching ? 'Loading…' : warningsOf(page).length > 0 ? 'The search is incomplete.' : where ? 'No records match the filter.' : 'No records.'}</p>`
        : html`<${Table} records=${records} view=${view} onOpen=${() => setPaused(true)} />`
    }</div>
    ${records.length > 10 && html`<div class="status"><span></span><div class="actions">${pager()}</div></div>`}`;
}

// Saves the matches on all pages, and why some may be missing.
function DownloadAll({ topic, parameters }) {
  const [found, setFound] = useState();
  const isRunning = found != null;
  useEffect(() => {
    if (!isRunning) return;
    const parts = [];
    const warnings = new Set();
    let [records, truncated, size] = [0, 0, 0];
    return readPages(topic, parameters, page => {
      const part = new Blob(
        page.records.map((record, index) => (records + index > 0 ? ',\n' : '') + JSON.stringify(record)),
      );
      parts.push(part);
      size += part.size;
      records += page.records.length;
      truncated += page.records.filter(record => record.truncated).length;
      warningsOf(page).forEach(warning => warnings.add(warning));
      setFound(records);
      if (page.hasOlder && !page.error && size <= DOWNLOAD_BYTES_MAX) return true;
      if (page.hasOlder)
        warnings.add(`older matches are missing, because a download ends at ${bytes(DOWNLOAD_BYTES_MAX)}`);
      if (truncated > 0) warnings.add(plural(truncated, 'record') + ' truncated');
      download(
        `${topic}${warnings.size > 0 ? '-incomplete' : ''}.json`,
        `{"warnings":${JSON.stringify([...warnings])},"records":[\n`,
        ...parts,
        '\n]}',
      );
      setFound();
      return false;
    });
  }, [isRunning]);
  return html`<button class="plain" onClick=${() => setFound(isRunning ? undefined : 0)}>${isRunning ? `Cancel (${count(found)} so far)` : 'Download all matches'}</button>`;
}

function summary(page, where, backward) {
  if (page.total == null) return '';
  const found = plural(page.records.length, where ? 'matching record' : 'record');
  if (!page.done) return `Searching: ${found} in ${count(page.searched)} of ${plural(page.total, 'offset')}`;
  return (
    found +
    (where ? ` in ${plural(page.searched, 'offset')}` : '') +
    ((backward ? page.hasOlder : page.hasNewer) ? `; more on ${backward ? 'older' : 'newer'} pages` : '')
  );
}

// Where to start and what to look for. Selections apply at once, and typed values on Enter.
function Position({ view, partitions, again }) {
  const applied = {
    where: view.where || '',
    offset: view.offset || '',
    time: view.time ? localTime(+view.time).slice(0, 19) : '',
  };
  const [typed, setTyped] = useState({});
  useEffect(() => setTyped({}), [JSON.stringify(applied)]);
  const form = { ...applied, ...typed, start: startOf(view), partition: view.partition || '' };
  const type = name => value => setTyped({ ...typed, [name]: value });
  const apply = changes => {
    const { where, start, partition, offset, time } = { ...form, ...changes };
    go(
      withParameters({
        ...FIRST_PAGE,
        where,
        from: start === 'oldest' && start,
        partition: partition || (start === 'offset' && '0'),
        offset: start === 'offset' && (offset || '0'),
        time: start === 'time' && String(time ? +new Date(time) : Date.now() - 3600000),
      }),
    );
    again();
  };
  return html`<form class="toolbar" onSubmit=${event => {
    event.preventDefault();
    apply();
  }}>
    <${Field} label="Start from" value=${form.start} set=${start => apply({ start })} options=${STARTS} />
    <${Field} label="Partition" value=${form.partition} set=${partition => apply({ partition })}
      options=${[...(form.start === 'offset' ? [] : [['', 'All']]), ...Array.from({ length: partitions }, (_, index) => String(index))]} />
    ${form.start === 'offset' && html`<${Field} label="Offset" value=${form.offset} set=${type('offset')} inputmode="numeric" pattern="[0-9]+" size="10" required />`}
    ${form.start === 'time' && html`<${Field} label="Local time" value=${form.time} set=${type('time')} type="datetime-local" step="1" required />`}
    <${Field} label="Filter" type="search" value=${form.where} set=${type('where')} placeholder="Any text, or key=42 and (value.total>500 or header.source~web)" />
    <button class="plain">Search</button></form>`;
}

function Display({ view }) {
  const menu = useRef();
  useEffect(() => {
    const close = event => {
      if (event.key === 'Escape' || !menu.current.contains(event.target)) menu.current.open = false;
    };
    ['pointerdown', 'keydown'].forEach(type => addEventListener(type, close));
    return () => ['pointerdown', 'keydown'].forEach(type => removeEventListener(type, close));
  }, []);
  return html`<details class="menu" ref=${menu}><summary>Display</summary><div class="panel">
    <${Field} label="Key decoder" value=${view.keys || 'auto'} set=${value => change('keys', value)} options=${DECODERS} />
    <${Field} label="Value decoder" value=${view.values || 'auto'} set=${value => change('values', value)} options=${DECODERS} />
    <${Field} label="Records per page" value=${view.size || '50'} set=${value => change('size', value)} options=${['20', '50', '200', '1000']} />
    <${Field} label="Columns from the value" value=${view.columns || ''} set=${value => change('columns', value)} placeholder="total, customer.name" />
    <${Field} label="Kafka Connect and Debezium" value=${view.envelope || ''} set=${value => change('envelope', value)} options=${[['', 'Show the payload'], ['1', 'Show the whole envelope']]} />
  </div></details>`;
}

function Table({ records, view, onOpen }) {
  const columns = (view.columns || '').split(/[\s,]+/).filter(Boolean);
  return html`<table class="records"><thead><tr><th>Timestamp</th><th class="number minor">Partition</th><th class="number minor">Offset</th><th class="minor">Key</th>
      ${columns.map(column => html`<th>${column}</th>`)}<th>Value</th></tr></thead>
    <tbody>${records.map(record => html`<${Row} key=${idOf(record)} record=${record} view=${view} columns=${columns} onOpen=${onOpen} />`)}</tbody></table>`;
}

// A key or value for display. tree: its JSON, without the envelope of Connect's JsonConverter; row: the table row of a Debezium event
function interpret(part, keepsEnvelope) {
  const whole = /^\s*[[{]/.test(part.text) ? parseJson(part.text) : undefined;
  if (!whole || keepsEnvelope) return { ...part, tree: whole };
  const payload = whole.children.length === 2 && member(whole, 'schema') && member(whole, 'payload');
  const tree = payload || whole;
  const operation = member(tree, 'source') && OPERATIONS[member(tree, 'op')?.text];
  return {
    ...part,
    tree,
    isPayload: !!payload,
    operation,
    row: operation && member(tree, operation === 'delete' ? 'before' : 'after'),
  };
}

const fieldOf = (tree, path) =>
  path
    .split('.')
    .reduce(
      (node, name) => (node?.text[0] === '[' && /^\d+$/.test(name) ? node.children[name] : member(node, name)),
      tree,
    );
const line = node => node && html`<${JsonLine} text=${node.text.slice(0, PREVIEW_MAX)} />`;
const plain = (part, max) => (part.format === 'null' ? html`<i class="muted">null</i>` : part.text.slice(0, max));
const preview = part => line(part.row || part.tree) || plain(part, PREVIEW_MAX);

function Row({ record, view, columns, onOpen }) {
  const [open, setOpen] = useState(idOf(record) === idOf(view));
  const toggle = () => {
    if (!open) onOpen();
    setOpen(!open);
  };
  // Reusing the cells keeps a live page of 1,000 rows cheap.
  const cells = useMemo(() => {
    const value = interpret(record.value, view.envelope);
    return html`<td class="number minor muted">${record.partition}</td><td class="number minor muted">${record.offset}</td>
      <td class="minor">${preview(interpret(record.key, view.envelope))}</td>
      ${columns.map(column => html`<td>${line(fieldOf(value.row, column) || fieldOf(value.tree, column))}</td>`)}
      <td class="value">${record.transaction === 'ABORTED' && html`<span class="badge bad">aborted</span>`}${record.transaction === 'PENDING' && html`<span class="badge warn">pending</span>`}
        ${value.operation && html`<span class="badge">${value.operation}</span>`}${preview(value)}</td>`;
  }, [record, view.envelope, view.columns]);
  const [day, clock] = localTime(record.timestamp).split('T');
  return html`<tr class=${open ? 'record open' : 'record'} onClick=${toggle}>
      <td class="muted"><button class="fold" aria-label=${'Record ' + idOf(record)} aria-expanded=${String(open)}></button><span class="minor">${day} </span>${clock}</td>${cells}</tr>
    ${open && html`<tr class="detail"><td colspan=${5 + columns.length}><${Detail} listed=${record} view=${view} /></td></tr>`}`;
}

// A page has only the beginning of a large record, so that is read again on its own.
function Detail({ listed, view }) {
  const [whole, setWhole] = useState();
  const [partition, offset] = idOf(listed).split(':');
  useEffect(
    () =>
      listed.truncated
        ? readPage(listed.topic, { partition, cursor: offset, size: 1, keys: view.keys, values: view.values }, page =>
            setWhole(page.records.find(one => one.offset === listed.offset)),
          )
        : undefined,
    [],
  );
  const record = whole || listed;
  const [key, value] = useMemo(
    () => [record.key, record.value].map(part => interpret(part, view.envelope)),
    [record, view.envelope],
  );
  return html`<div class="parts"><section><${Part} name="Value" part=${value} />${record.truncated && html`<p class="warn">This record is truncated.</p>`}</section>
    <section><${Part} name="Key" part=${key} />
      ${record.headers.length > 0 && html`<h3>Headers</h3><dl>${record.headers.map(header => html`<dt>${header.name}</dt><dd>${plain(header.value)}</dd>`)}</dl>`}
      <h3>Record</h3><dl><dt>Link</dt><dd><a href=${location.pathname + '?' + new URLSearchParams({ partition, offset })}>partition ${partition}, offset ${offset}</a></dd>
        <dt>Timestamp</dt><dd>${record.timestamp}</dd>
        ${record.transaction && html`<dt>Transaction</dt><dd>${record.transaction.toLowerCase()}</dd>`}</dl>
      <div class="actions"><${Copy} label="Copy value" text=${(value.tree || value).text} />
        <button class="plain" onClick=${() => download(`${record.topic}-${partition}-${offset}.json`, JSON.stringify(record, null, 2))}>Download</button>
        <${Resend} records=${[record]} label="Resend" /></div></section></div>`;
}

function Part({ name, part }) {
  const facts = [
    part.tree && part.format === 'text' ? 'JSON' : part.format,
    part.schema && 'schema ' + part.schema,
    bytes(part.bytes),
    part.isPayload && 'showing the payload',
  ];
  return html`<h3>${name} ${part.format !== 'null' && html`<span class="muted">${facts.filter(Boolean).join(' · ')}</span>`}</h3>
    ${part.problem && html`<p class="warn">Could not decode: ${part.problem}</p>`}
    <pre>${part.tree ? html`<${JsonTree} node=${part.tree} />` : plain(part)}</pre>`;
}

function download(name, ...parts) {
  const url = URL.createObjectURL(new Blob(parts, { type: 'application/json' }));
  Object.assign(document.createElement('a'), { href: url, download: name }).click();
  URL.revokeObjectURL(url);
}
