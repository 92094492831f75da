// The frame around the views: which one is shown, the keys, the theme, and "find anything".
import { render } from '/lib/preact.js';
import { Announcements, Dialog } from '/actions.js';
import { BalancePage } from '/balance.js';
import { HealthPage, NodesPage } from '/cluster.js';
import { ConnectorPage, ConnectorsPage } from '/connectors.js';
import { Login, User } from '/login.js';
import { arrival, readNodes } from '/nodes.js';
import { go, html, request, useAddress, useEffect, useState } from '/parts.js';
import {
  ChangesPage,
  ClientsPage,
  GroupPage,
  GroupsPage,
  PartitionPage,
  PartitionsPage,
  TopicPage,
  TopicsPage,
} from '/pages.js';
import { SchemaPage, SchemasPage } from '/schemas.js';
import { NodePage } from '/settings.js';
import { TransactionsPage } from '/transactions.js';
import { UserPage, UsersPage } from '/users.js';

// key: pressed after g
const VIEWS = [
  { path: '/', name: 'Health', key: 'h', page: HealthPage },
  { path: '/topics', name: 'Topics', key: 't', page: TopicsPage, one: TopicPage },
  { path: '/groups', name: 'Groups', key: 'g', page: GroupsPage, one: GroupPage },
  { path: '/transactions', name: 'Transactions', key: 'x', page: TransactionsPage },
  { path: '/clients', name: 'Clients', key: 'u', page: ClientsPage },
  { path: '/nodes', name: 'Nodes', key: 'n', page: NodesPage, one: NodePage },
  { path: '/partitions', name: 'Partitions', key: 'p', page: PartitionsPage, one: PartitionPage },
  { path: '/balance', name: 'Balance', key: 'b', page: BalancePage },
  { path: '/schemas', name: 'Schemas', key: 's', page: SchemasPage, one: SchemaPage },
  { path: '/connectors', name: 'Connectors', key: 'k', page: ConnectorsPage, one: ConnectorPage },
  { path: '/users', name: 'Users', key: 'a', page: UsersPage, one: UserPage },
  { path: '/changes', name: 'Changes', key: 'c', page: ChangesPage },
];

const arrived = arrival();

function theme(next) {
  if (next) localStorage.setItem('theme', next);
  const chosen =
    localStorage.getItem('theme') || (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  const { dataset } = document.documentElement;
  if (dataset.theme !== chosen) dataset.theme = chosen;
  return chosen;
}

function Frame() {
  const { path } = useAddress();
  const [dialog, setDialog] = useState('');
  const [, redraw] = useState();
  const [me, setMe] = useState();
  const [nodes, setNodes] = useState({});
  const [instead, setInstead] = useState(arrived.instead);
  useEffect(() => {
    request('/api/me')
      .then(response => response.json())
      .then(setMe, () => {});
  }, []);
  useEffect(() => {
    const read = () => readNodes().then(setNodes);
    read();
    const timer = setInterval(read, 5000);
    return () => clearInterval(timer);
  }, []);
  const view = VIEWS.find(one => one.path !== '/' && (path + '/').startsWith(one.path + '/')) || VIEWS[0];
  const name = path.slice(view.path.length + 1);
  useEffect(
    () => document.querySelector('nav [aria-current]').scrollIntoView({ block: 'nearest', inline: 'center' }),
    [view],
  ); // phones do not show all views
  useEffect(() => {
    document.title = (view.path === '/' || !name ? view.name : name) + ' · Ritsem';
  }, [path]);
  useEffect(() => {
    let last = '';
    const press = event => {
      const typing = /INPUT|SELECT|TEXTAREA/.test(event.target.tagName);
      if ((event.ctrlKey || event.metaKey) && event.key === 'k') {
        event.preventDefault();
        setDialog('find');
        return;
      }
      if (typing || document.querySelector('dialog[open]') || event.ctrlKey || event.metaKey || event.altKey) return;
      const jump = last === 'g' && VIEWS.find(one => one.key === event.key);
      last = jump ? '' : event.key;
      if (jump) go(jump.path);
      else if (event.key === '/') {
        event.preventDefault();
        document.querySelector('main input[type=search]')?.focus();
      } else if (event.key === '?') setDialog('keys');
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  }, []);
  const switchTheme = () => redraw(theme(theme() === 'dark' ? 'light' : 'dark'));
  const Page = name && view.one ? view.one : view.page;
  return html`<div class="frame" onClick=${follow}>
    <nav>
      <a class="brand" href="/"><img src="/icon.svg" alt="" />Ritsem</a>
      ${VIEWS.map(one => html`<a class="view" href=${one.path} aria-current=${one === view ? 'page' : undefined}>${one.name}</a>`)}
      <span class="space"></span>
      <button class="plain" onClick=${() => setDialog('find')}>Find <kbd>Ctrl K</kbd></button>
      <button class="plain" onClick=${switchTheme}>${theme() === 'dark' ? 'Light' : 'Dark'}</button>
      ${me && html`<${User} me=${me} />`}
    </nav>
    <main>${
      instead &&
      html`<p class="notice" role="status">Node ${instead} did not respond, so this page continues with ${me ? 'node ' + me.node : 'another one'}.
        <button class="plain" onClick=${() => setInstead()}>Close</button></p>`
    }
      ${nodes.doubt && view !== VIEWS[0] && html`<p class="notice" role="status">${nodes.doubt} <a href="/">Health</a></p>`}
      <${Page} key=${path} name=${name} />
      <p class="tools"><button class="plain" onClick=${() => setDialog('find')}>Find</button> <button class="plain" onClick=${switchTheme}>${theme() === 'dark' ? 'Light' : 'Dark'}</button>${me && html`<${User} me=${me} />`}</p></main>
    <${Announcements} />
    ${dialog === 'find' && html`<${Find} close=${() => setDialog('')} />`}
    ${dialog === 'keys' && html`<${Keys} close=${() => setDialog('')} />`}
  </div>`;
}

// Links change the view without loading the page again.
function follow(event) {
  const link = event.target.closest('a[href^="/"]');
  if (link && event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey) {
    event.preventDefault();
    go(link.getAttribute('href'));
    scrollTo(0, 0);
  }
}

function Find({ close }) {
  const [text, setText] = useState('');
  const [hits, setHits] = useState([]);
  const [chosen, setChosen] = useState(0);
  useEffect(() => {
    const newer = new AbortController();
    request('/api/find?q=' + encodeURIComponent(text), { signal: newer.signal })
      .then(response => response.json())
      .then(
        found => {
          setHits(found);
          setChosen(0);
        },
        () => {},
      );
    return () => newer.abort();
  }, [text]);
  const places = [
    ...VIEWS.filter(view => text && view.name.toLowerCase().includes(text.toLowerCase())).map(view => ({
      kind: 'view',
      name: view.name,
      path: view.path,
    })),
    ...hits.map(hit => ({
      ...hit,
      path: { node: '/nodes', note: '/groups' }[hit.kind] || `/${hit.kind}s/${encodeURIComponent(hit.name)}`,
    })),
  ];
  const open = place => {
    close();
    if (place) go(place.path);
  };
  const press = event => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) {
      event.preventDefault();
      setChosen((chosen + step + places.length) % places.length);
    }
    if (event.key === 'Enter') open(places[chosen]);
  };
  return html`<${Dialog} kind="find" title="Find" close=${close}>
    <input autofocus placeholder="Topic, group, node or view" aria-label="Find" value=${text} onInput=${event => setText(event.target.value)} onKeyDown=${press} />
    <ul>${places.map(
      (
        place,
        index,
      ) => html`<li><a class=${index === chosen ? 'chosen' : ''} href=${place.path} onClick=${() => open(place)}>
      <span>${place.name}</span><span class="muted">${place.kind}</span></a></li>`,
    )}</ul><//>`;
}

function Keys({ close }) {
  return html`<${Dialog} kind="find" title="Keyboard shortcuts" close=${close}><div class="keys">
    <p>Find anything <kbd>Ctrl K</kbd></p><p>Search in this view <kbd>/</kbd></p>
    ${VIEWS.map(view => html`<p>${view.name} <kbd>g ${view.key}</kbd></p>`)}</div><//>`;
}

theme(arrived.theme);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => theme());
render(html`<${Login} instead=${arrived.instead}><${Frame} /><//>`, document.body);
