// JSON with colours and folding. Tokens are shown as written: JSON.parse would round 64-bit IDs and drop trailing zeros and repeated keys.
import { count, html, plural, useState } from '/parts.js';

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{},:]|[^\s"[\]{},:]+/g;
const DEPTH_MAX = 200;

// Returns a tree of { text, key, children }, where text and key are source text; undefined for invalid or too deeply nested JSON.
export function parseJson(source) {
  try {
    JSON.parse(source);
  } catch {
    return undefined;
  }
  const open = [{ children: [] }];
  let key;
  for (const { 0: token, index } of source.matchAll(TOKEN)) {
    const parent = open.at(-1);
    if (token === ',' || token === ':') continue;
    if (token === '}' || token === ']') open.pop().text = source.slice(parent.start, index + 1);
    else if (parent.text === '{' && !key) key = token;
    else {
      const node = { key, text: token, start: index, children: token === '{' || token === '[' ? [] : undefined };
      key = undefined;
      parent.children.push(node);
      if (node.children && open.push(node) > DEPTH_MAX) return undefined;
    }
  }
  return open[0].children[0];
}

export const member = (node, name) => node?.children?.findLast(child => child.key === `"${name}"`);

export function indented(node, indent = '') {
  if (!node.children?.length) return node.text;
  const lines = node.children.map(
    child => `${indent}  ${child.key ? child.key + ': ' : ''}${indented(child, indent + '  ')}`,
  );
  return `${node.text[0]}\n${lines.join(',\n')}\n${indent}${node.text.at(-1)}`;
}

const colour = token =>
  token[0] === '"'
    ? 'json-string'
    : /^[-\d]/.test(token)
      ? 'json-number'
      : /^\w/.test(token)
        ? 'json-literal'
        : 'muted';

// JSON on one line; the text may end anywhere.
export const JsonLine = ({ text }) =>
  text
    .match(TOKEN)
    .map(
      (token, index, all) => html`<span class=${all[index + 1] === ':' ? 'json-key' : colour(token)}>${token}</span>`,
    );

// The same with its spaces.
export const JsonText = ({ text }) =>
  text
    .split(new RegExp(`(${TOKEN.source})`))
    .map((part, index, all) =>
      index % 2 === 0 ? part : html`<span class=${all[index + 2] === ':' ? 'json-key' : colour(part)}>${part}</span>`,
    );

// Nested values with more characters start folded, and long lists appear in parts.
const UNFOLDED_MAX = 2000;
const CHILDREN_STEP = 200;

// The content of a <pre>, indented with spaces so that a selection copies as JSON.
export function JsonTree({ node, indent = '' }) {
  const [open, setOpen] = useState(!indent || node.text.length <= UNFOLDED_MAX);
  const [limit, setLimit] = useState(CHILDREN_STEP);
  const { text, children } = node;
  const key = indent && node.key && [html`<span class="json-key">${node.key}</span>`, ': '];
  if (!children) return [key, html`<span class=${colour(text)}>${text}</span>`];
  if (children.length === 0) return [key, text[0] + text.at(-1)];
  const inner = indent + '  ';
  const content = () => [
    children
      .slice(0, limit)
      .map((child, index) => [(index ? ',\n' : '\n') + inner, html`<${JsonTree} node=${child} indent=${inner} />`]),
    children.length > limit && [
      ',\n' + inner,
      html`<button class="folded" onClick=${() => setLimit(limit + CHILDREN_STEP)}>${count(children.length - limit)} more</button>`,
    ],
    '\n' + indent,
  ];
  return [
    html`<button class="fold" aria-label=${node.key || 'Value'} aria-expanded=${String(open)} onClick=${() => setOpen(!open)}></button>`,
    key,
    text[0],
    open
      ? content()
      : html`<button class="folded" onClick=${() => setOpen(true)}>${plural(children.length, text[0] === '{' ? 'field' : 'item')}</button>`,
    text.at(-1),
  ];
}
