// What several pages use: the address as state, data that the node pushes, numbers as text, tables and charts.
import { createContext, html, useContext, useEffect, useRef, useState } from '/lib/preact.js';
import uPlot from '/lib/uplot.js';
import { openAnotherNode, OtherNodes, request, servingNode } from '/nodes.js';

export { html, request, useContext, useEffect, useRef, useState };

// ---- The address: every view and filter has one

export function go(path, replace = false) {
  history[replace ? 'replaceState' : 'pushState'](null, '', path);
  dispatchEvent(new Event('popstate'));
}

export function useAddress() {
  const read = () => ({ path: decodeURIComponent(location.pathname), query: new URLSearchParams(location.search) });
  const [address, setAddress] = useState(read);
  useEffect(() => {
    const update = () => setAddress(read());
    addEventListener('popstate', update);
    update(); // the address may have changed since the first render
    return () => removeEventListener('popstate', update);
  }, []);
  return address;
}

// The address of the current view with some parameters changed; an empty value removes a parameter.
export function withParameters(changes) {
  const query = new URLSearchParams(location.search);
  Object.entries(changes).forEach(([name, value]) => (value ? query.set(name, value) : query.delete(name)));
  const text = query.toString();
  return location.pathname + (text ? '?' + text : '');
}

export const change = (name, value) => go(withParameters({ [name]: value }), true);

// ---- Data

// Receives events until the returned function is called. Browsers do not connect again after a refusal, for which a
// node that starts or a missing permission is the reason.
export function listen(path, { fault, lost, ...handlers }) {
  let source;
  let timer;
  const open = () => {
    source = new EventSource(path);
    Object.entries({ ...handlers, fault }).forEach(([name, handle]) =>
      source.addEventListener(name, event => handle(event.data && JSON.parse(event.data))),
    );
    source.addEventListener('error', () => {
      if (source.readyState !== EventSource.CLOSED) {
        lost?.();
        return;
      }
      request(path)
        .then(response => (response.ok ? response.body.cancel() : response.json().then(fault)))
        .catch(() => lost?.());
      clearTimeout(timer);
      timer = setTimeout(open, 3000);
    });
  };
  open();
  return () => {
    clearTimeout(timer);
    source.close();
  };
}

// A node sends something every two seconds. One that is silent for longer has died or stands still.
const SILENCE_MS = 6000;

// The same for a node that waits for others, of which some may not respond.
const WAITING_MS = 12000;

// The state at a path, as the node pushes it. Hidden pages listen to nothing.
// problem: why the data may be wrong by now; at: when they were last right
export function useLive(path) {
  const [state, setState] = useState({});
  useEffect(() => {
    let stop;
    let heard = Date.now(); // the last sign of life; 0 after a lost connection
    let at = heard;
    let refused;
    let problem;
    const checkFreshness = () => {
      const isSilent = Date.now() - heard > SILENCE_MS;
      const before = problem;
      problem = isSilent
        ? `${servingNode()} is not responding.`
        : refused || (Date.now() - at > WAITING_MS ? `${servingNode()} is waiting for other nodes.` : undefined);
      if (problem !== before) setState(old => ({ data: old.data, problem, isRefused: !isSilent && !!refused, at }));
      if (isSilent) openAnotherNode();
    };
    const hear = (isRight, fault) => {
      heard = Date.now();
      refused = fault;
      if (isRight) at = heard;
      checkFreshness();
    };
    const open = () => {
      if (document.hidden || stop) return;
      stop = listen(path, {
        state: data => {
          hear(true);
          setState({ data });
        },
        alive: () => hear(!refused, refused),
        waiting: () => hear(false, refused),
        fault: ({ error }) => hear(false, error),
        lost: () => {
          heard = 0;
          checkFreshness();
        },
      });
    };
    const close = () => {
      stop?.();
      stop = undefined;
    };
    const toggle = () => {
      if (document.hidden) close();
      else {
        checkFreshness();
        open();
      }
    };
    const timer = setInterval(() => document.hidden || checkFreshness(), 1000);
    open();
    document.addEventListener('visibilitychange', toggle);
    return () => {
      clearInterval(timer);
      close();
      document.removeEventListener('visibilitychange', toggle);
    };
  }, [path]);
  return state;
}

// Whether the data around a part of the page are right at this moment.
export const Current = createContext(true);

// Shows the data of a live path, or why there are none. Data that may be wrong by now have no colours.
export function Live({ path, children }) {
  const { data, problem, isRefused, at } = useLive(path);
  if (!data)
    return html`<p class="empty">${problem || 'Loading…'}</p>${problem && !isRefused && html`<${OtherNodes} />`}`;
  return html`${problem && html`<div class="notice" role="status"><b>Last updated at ${time(at)}.</b> ${problem} ${!isRefused && html`<${OtherNodes} />`}</div>`}
    <${Current.Provider} value=${!problem}><div class=${problem ? 'old' : ''}>${children(data)}</div><//>`;
}

// ---- Numbers and times as text

const round = (value, digits) => value.toLocaleString('en', { maximumFractionDigits: digits });

export function count(value) {
  return value == null ? '–' : round(value, value < 10 ? 1 : 0);
}

export function bytes(value) {
  if (value == null) return '–';
  const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return round(value, value < 10 && unit > 0 ? 1 : 0) + ' ' + units[unit];
}

export function duration(seconds) {
  if (seconds == null) return '–';
  if (seconds < 0) return 'never';
  if (seconds < 60) return seconds + ' s';
  if (seconds < 3600) return Math.floor(seconds / 60) + ' min';
  const and = (value, unit) => (value >= 1 ? ` ${Math.floor(value)} ${unit}` : '');
  if (seconds < 86400) return Math.floor(seconds / 3600) + ' h' + and((seconds % 3600) / 60, 'min');
  return Math.floor(seconds / 86400) + ' d' + and((seconds % 86400) / 3600, 'h');
}

export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

export function time(ms) {
  const at = new Date(ms);
  const clock = at.toLocaleTimeString('en-GB');
  return at.toDateString() === new Date().toDateString() ? clock : `${at.toLocaleDateString('en-CA')} ${clock}`;
}

export const Figure = ({ value, name }) => html`<div class="figure"><b>${value}</b><span>${name}</span></div>`;

// ---- Lists: the node searches, sorts and cuts them

export function Search({ name = 'search', hint }) {
  const { query } = useAddress();
  return html`<input type="search" placeholder=${hint} aria-label=${hint} value=${query.get(name) || ''}
    onInput=${event => change(name, event.target.value)} />`;
}

// columns: { title, cell: (row, page) => …, sort: the parameter's value, class }
// stacked: on a phone, the cells of a row stand below each other
// empty: what an empty list means, as text or made of the page's data
// note: what stands below the table, made of the page's data
// more: { path, key } of values that are read only for the shown rows, and become their `more`
export function List({ path, columns, empty, sorted, stacked, note, more }) {
  const { query } = useAddress();
  const [limit, setLimit] = useState(50);
  const wanted = new URLSearchParams(query);
  wanted.set('limit', limit);
  const order = query.get('sort') || sorted;
  return html`<${Live} path=${path + '?' + wanted}>${page => html`
    <div class="panel table">
      ${
        page.rows.length === 0
          ? html`<p class="empty">${typeof empty === 'function' ? empty(page) : empty}</p>`
          : html`<table class=${stacked && 'stacked'}>
        <thead><tr>${columns.map(
          column =>
            html`<th class=${column.class}>${
              column.sort
                ? html`<button aria-pressed=${order === column.sort} onClick=${() => change('sort', column.sort)}>${column.title}${order === column.sort ? ' ↓' : ''}</button>`
                : column.title
            }</th>`,
        )}</tr></thead>
        <${Rows} page=${page} columns=${columns} more=${more} />
      </table>`
      }
    </div>
    ${
      page.total > page.rows.length &&
      html`<p class="more muted">${count(page.rows.length)} of ${count(page.total)}
      ${limit < 500 && html`<button class="plain" onClick=${() => setLimit(limit + 150)}>Show more</button>`}</p>`
    }
    ${note?.(page)}`}<//>`;
}

function Rows({ page, columns, more }) {
  const values = useValues(more?.path, more ? page.rows.map(row => row[more.key]) : []);
  return html`<tbody>${page.rows
    .map(row => (more ? { ...row, more: values.get(row[more.key]) } : row))
    .map(
      row => html`<tr>${columns.map(column => html`<td class=${column.class}>${column.cell(row, page)}</td>`)}</tr>`,
    )}</tbody>`;
}

const VALUES_AGE_MS = 10000;

// Nodes accept 50 names and request lines of 8 KB.
function queriesFor(names) {
  const queries = [];
  for (const part of names.map(name => String(new URLSearchParams({ name }))).filter(part => part.length < 2000)) {
    const last = queries.at(-1);
    if (last?.length < 50 && last.join('&').length < 4000) last.push(part);
    else queries.push([part]);
  }
  return queries.map(parts => parts.join('&'));
}

// The values of some names at a path, as far as they can be read.
function useValues(path, names) {
  const [values, setValues] = useState(new Map());
  useEffect(() => {
    let isShown = names.length > 0;
    let timer;
    const read = async () => {
      const cells = [];
      for (const query of document.hidden ? [] : queriesFor(names)) {
        const response = isShown && (await request(path + '?' + query).catch(() => undefined));
        if (response?.ok) cells.push(...(await response.json()));
      }
      if (!isShown) return;
      if (!document.hidden) setValues(new Map(cells.map(cell => [cell.name, cell.value])));
      timer = setTimeout(read, VALUES_AGE_MS);
    };
    read();
    return () => {
      isShown = false;
      clearTimeout(timer);
    };
  }, [JSON.stringify(names.toSorted())]);
  return values;
}

// ---- Charts

const SHORTEST_S = 300;
const LONGEST_S = 6 * 3600;

// A line of the last hours: what the nodes have kept, and then the values that come while the page is open.
// Where nothing is known there is a gap.
// series: whose history the nodes have; none while the user may not have it
export function Trend({ title, series, value, format }) {
  const place = useRef();
  const latest = useRef();
  latest.current = useContext(Current) ? value : null;
  useEffect(() => {
    const colour = name => () => getComputedStyle(document.documentElement).getPropertyValue(name);
    const clock = seconds => new Date(seconds * 1000).toLocaleTimeString('en-GB').slice(0, 5);
    const axis = {
      stroke: colour('--muted'),
      grid: { stroke: colour('--line'), width: 1 },
      ticks: { show: false },
      font: '12px system-ui',
    };
    const size = () => ({ width: place.current.clientWidth - 16, height: title ? 112 : 150 });
    let kept = [];
    let seen = [];
    const now = () => Date.now() / 1000;
    const first = () => (kept.find(([, known]) => known != null) || seen[0] || [now()])[0];
    const chart = new uPlot(
      {
        ...size(),
        cursor: { show: false },
        scales: {
          x: { range: () => [Math.max(now() - LONGEST_S, Math.min(now() - SHORTEST_S, first())), now()] },
          y: { range: (_chart, _min, max) => [0, Math.max(10, max * 1.15)] },
        },
        axes: [
          {
            ...axis,
            size: 30,
            grid: { show: false },
            incrs: [60, 300, 900, 1800, 3600],
            values: (_chart, ticks) => ticks.map(clock),
          },
          {
            ...axis,
            size: 64,
            space: 24,
            values: (_chart, ticks) =>
              ticks.map(tick => (tick < 10000 ? format(tick) : tick.toLocaleString('en', { notation: 'compact' }))),
          },
        ],
        series: [
          {},
          { stroke: colour('--accent'), width: 2, fill: () => colour('--accent')() + '18', points: { show: false } },
        ],
      },
      undefined,
      place.current,
    );
    const add = () => {
      seen.push([now(), document.hidden ? null : (latest.current ?? null)]);
      const all = [...kept, ...seen];
      chart.setData([all.map(point => point[0]), all.map(point => point[1])]);
    };
    const read = () =>
      series &&
      request('/api/history/' + series)
        .then(response => (response.ok ? response.json() : []))
        .then(
          points => {
            if (points.length === 0) return;
            kept = points.map(point => [point.time / 1000, point.value ?? null]);
            seen = seen.filter(point => point[0] > kept[kept.length - 1][0]);
            add();
          },
          () => {},
        ); // the page says by itself that the node does not respond
    add();
    read();
    const timers = [setInterval(add, 2000), setInterval(read, 60000)];
    const resize = new ResizeObserver(() => chart.setSize(size()));
    resize.observe(place.current);
    const themes = new MutationObserver(() => chart.redraw());
    themes.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    return () => {
      timers.forEach(clearInterval);
      resize.disconnect();
      themes.disconnect();
      chart.destroy();
    };
  }, [series]);
  return html`<div class="panel">${title && html`<${Figure} value=${format(value)} name=${title} />`}<div class="chart" ref=${place}></div></div>`;
}
