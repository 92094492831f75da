// Which node serves this page, and the others, with which the page continues if that one does not respond.
import { html } from '/lib/preact.js';

const PAUSE_MS = 2000;

// Pages that were opened with a password in their address may not use it in relative ones.
export const request = (path, options) =>
  fetch(location.origin + path, options).then(response => {
    if (response.status === 401) dispatchEvent(new Event('unauthenticated')); // shows the login page
    return response;
  });

// self: its number; others: the consoles that a browser can probably reach; doubt: why partitions may be shown wrongly
let nodes = { others: [] };
let probe;
let looking = false;

// Once a page has lost its node it is too late to ask for the others, and for the script that may connect to them.
export async function readNodes() {
  try {
    const response = document.hidden ? undefined : await request('/api/nodes');
    if (response?.ok) {
      const before = JSON.stringify(nodes.others);
      nodes = await response.json();
      if (JSON.stringify(nodes.others) !== before) {
        probe?.terminate();
        probe = new Worker('/api/probe.js');
        probe.onmessage = ({ data: origin }) => moveTo(origin);
      }
    }
  } catch {
    // The last ones are still the best guess.
  }
  return nodes;
}

export const servingNode = () => (nodes.self == null ? 'The node' : 'Node ' + nodes.self);

const here = origin => origin + location.pathname + location.search;

// Opens the same view at the first other node that responds, unless the present one does after all.
export function openAnotherNode() {
  if (looking || !probe) return;
  looking = true;
  setTimeout(() => {
    looking = false;
  }, 2 * PAUSE_MS);
  request('/health/live', { cache: 'no-store', signal: AbortSignal.timeout(PAUSE_MS) }).catch(() =>
    probe.postMessage(nodes.others.map(one => one.url)),
  );
}

function moveTo(origin) {
  const { theme } = document.documentElement.dataset;
  if (origin) location.replace(here(origin) + '#' + new URLSearchParams({ instead: nodes.self, theme }));
}

// What openAnotherNode has told this page: the node that did not respond, and the theme.
export function arrival() {
  const told = new URLSearchParams(location.hash.slice(1));
  if (told.has('instead')) history.replaceState(null, '', location.pathname + location.search);
  return { instead: told.get('instead'), theme: told.get('theme') };
}

// For browsers that reach the other nodes by other addresses or have to accept their certificates.
export function OtherNodes() {
  return (
    nodes.others.length > 0 &&
    html`<span>Looking for another node. You can also open${nodes.others.map(one => html` <a href=${here(one.url)}>node ${one.node}</a>`)}</span>`
  );
}
