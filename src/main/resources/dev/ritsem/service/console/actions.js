// What all actions share: the button, the dialog, the command that does the same, and what the node says about it.
import { createContext } from '/lib/preact.js';
import { html, request, useContext, useEffect, useRef, useState } from '/parts.js';

const NOT_RESPONDING = 'The node is not responding. The change may still have been applied, so check before you retry.';

// ---- Permissions: the node says which actions the user may not do, and why

const Permissions = createContext({});

// about: the topic or group of the actions, as { topic: 'orders' }
export function WithPermissions({ about, children }) {
  const [missing, setMissing] = useState({});
  const query = new URLSearchParams(about).toString();
  useEffect(() => {
    request('/api/permissions?' + query)
      .then(response => (response.ok ? response.json() : {}))
      .then(setMissing, () => {}); // the brokers decide in any case
  }, [query]);
  return html`<${Permissions.Provider} value=${missing}>${children}<//>`;
}

// A button that opens the dialog of an action, or says why the user may not do it.
export function Action({ name, label, primary, danger, dialog: Content, ...data }) {
  const [open, setOpen] = useState(false);
  const missing = useContext(Permissions)[name];
  const close = () => setOpen(false);
  return html`<button type="button" class=${primary ? 'primary' : danger ? 'plain danger' : 'plain'} aria-disabled=${missing ? 'true' : undefined} title=${missing} onClick=${() => setOpen(true)}>${label}</button>
    ${open && (missing ? html`<${Refusal} title=${label} reason=${missing} close=${close} />` : html`<${Content} ...${data} close=${close} />`)}`;
}

// A button for a harmless action, which needs no dialog unless it fails.
export function ImmediateAction({ name, label, method, path, after }) {
  const [state, setState] = useState({});
  const missing = useContext(Permissions)[name];
  const run = async () => {
    if (state.busy) return;
    setState({ busy: true });
    try {
      const response = await request(path, { method });
      const answer = await response.json();
      setState(response.ok ? {} : { error: answer.error });
      if (response.ok) {
        announce(answer.done);
        after?.();
      }
    } catch {
      setState({ error: NOT_RESPONDING });
    }
  };
  return html`<button type="button" class="plain" aria-disabled=${missing ? 'true' : undefined} aria-busy=${state.busy} title=${missing} onClick=${run}>${state.busy ? 'Working…' : label}</button>
    ${state.error && html`<${Refusal} title=${label} reason=${state.error} close=${() => setState({})} />`}`;
}

function Refusal({ title, reason, close }) {
  const [text, command] = reason.split(' An administrator can grant it with: ');
  return html`<${Dialog} title=${title} close=${close}><p>${text}</p>${command && html`<p>An administrator can grant it:</p><${Terminal} command=${command} />`}
    <footer><button type="button" class="plain" autofocus onClick=${close}>Close</button></footer><//>`;
}

// The answer at a path, or why there is none. Without a path, nothing is asked. It is read again when `version` changes; until then it `isOld`.
export function useAnswer(path, version) {
  const [answer, setAnswer] = useState({});
  useEffect(() => {
    if (!path) {
      setAnswer({});
      return;
    }
    let isLatest = true;
    const set = next => isLatest && setAnswer({ ...next, path, version });
    request(path)
      .then(async response => {
        const body = await response.json();
        set(response.ok ? { data: body } : { error: body.error || body.message, status: response.status });
      })
      .catch(() => set({ error: 'The node is not responding.' }));
    return () => {
      isLatest = false;
    };
  }, [path, version]);
  return { ...answer, isOld: answer.path !== path || answer.version !== version };
}

// ---- Dialogs

export function Dialog({ title, kind = 'action', close, children }) {
  const dialog = useRef();
  useEffect(() => {
    const before = document.activeElement;
    dialog.current.showModal();
    return () => before?.focus();
  }, []);
  return html`<dialog ref=${dialog} class=${kind} aria-label=${title} onClose=${close} onMouseDown=${event => event.target === dialog.current && close()}>
    ${kind === 'action' && html`<h2>${title}</h2>`}${children}</dialog>`;
}

// A dialog that does something.
// verb: on the button; request: { method, path, body }; command: what does the same in the terminal, as text or for written()
// A large action has request.bodies, which are sent in order, and request.progress, which describes what a number of them achieved.
// danger: true for a destructive action, or the name that the user must type to confirm it; after: called with the node's response before the dialog closes
export function ActionDialog({
  title,
  verb,
  request: { method, path, body, bodies = [body], progress },
  command,
  danger,
  ready = true,
  after,
  close,
  children,
}) {
  const [typed, setTyped] = useState('');
  const [state, setState] = useState({});
  const needsName = typeof danger === 'string';
  const submit = async event => {
    event.preventDefault();
    if (state.busy) return;
    setState({ busy: true });
    let sent = 0;
    // After a partial success, submitting again would repeat the first batches.
    const fail = error =>
      setState(sent === 0 ? { error } : { error: `${progress(sent)} The next batch failed: ${error}`, isFinal: true });
    try {
      let answer;
      for (const one of bodies) {
        const response = await request(path, { method, body: one && JSON.stringify(one) });
        answer = await response.json();
        if (!response.ok) {
          fail(answer.error);
          return;
        }
        if (bodies.length > 1) sent++;
      }
      await after?.(answer);
      announce(sent > 0 ? progress(sent) : answer.done);
      close();
    } catch {
      fail(NOT_RESPONDING);
    }
  };
  return html`<${Dialog} title=${title} close=${close}><form onSubmit=${submit}>
    ${children}
    ${
      needsName &&
      html`<label><span>Type <b class="mono">${danger}</b> to confirm</span>
      <input value=${typed} autocomplete="off" autocapitalize="none" spellcheck=${false} autofocus onInput=${event => setTyped(event.target.value)} /></label>`
    }
    <${Terminal} command=${typeof command === 'string' ? command : written(command)} />
    <footer>${state.error && html`<p class="refused" role="alert">${state.error}</p>`}
      <button type="button" class="plain" autofocus onClick=${close}>Cancel</button>
      <button class=${danger ? 'primary danger' : 'primary'} disabled=${!ready || state.isFinal || (needsName && typed !== danger)} aria-busy=${state.busy}>${state.busy ? 'Working…' : verb}</button></footer>
  </form><//>`;
}

// A labelled input. options: texts, or pairs of value and text; lines: of a longer text; other properties are those of the element
export function Field({ label, hint, options, lines, value, set, ...more }) {
  const change = event => set(event.target.value);
  return html`<label>${label}
    ${
      options
        ? html`<select value=${value} onChange=${change} ...${more}>${options.map(one => (Array.isArray(one) ? one : [one, one])).map(([key, text]) => html`<option value=${key}>${text}</option>`)}</select>`
        : lines
          ? html`<textarea rows=${lines} spellcheck=${false} value=${value} onInput=${change} ...${more}></textarea>`
          : html`<input value=${value} autocomplete="off" autocapitalize="none" spellcheck=${false} onInput=${change} ...${more} />`
    }
    ${hint && html`<span class="hint">${hint}</span>`}</label>`;
}

// ---- The same in the terminal

export const quote = word => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

// An option with its value; nothing without one. A value that begins like an option needs the equals sign.
export const option = (name, value) =>
  value == null || value === '' ? [] : String(value).startsWith('-') ? [`${name}=${value}`] : [name, value];

// A command for the shell. The first part is written as it is, the others are words in nested lists.
export const written = ([begin, ...rest]) => [begin, ...rest.flat(Infinity).map(part => quote(String(part)))].join(' ');

export const Terminal = ({ command }) =>
  html`<div class="terminal"><span class="muted small">Command line</span><code>${command}</code><${Copy} label="Copy" text=${command} /></div>`;

// Browsers offer no clipboard to pages that come from another machine without TLS.
export function Copy({ label, text }) {
  const [copied, setCopied] = useState();
  return (
    navigator.clipboard &&
    html`<button type="button" class="plain" onClick=${() => navigator.clipboard.writeText(text).then(() => setCopied(text))}>${copied === text ? 'Copied' : label}</button>`
  );
}

// ---- What was done

const SHOWN_MS = 6000;

const announce = text => dispatchEvent(new CustomEvent('done', { detail: text }));

export function Announcements() {
  const [text, setText] = useState('');
  useEffect(() => {
    let timer;
    const show = event => {
      setText(event.detail);
      clearTimeout(timer);
      timer = setTimeout(() => setText(''), SHOWN_MS);
    };
    addEventListener('done', show);
    return () => {
      clearTimeout(timer);
      removeEventListener('done', show);
    };
  }, []);
  return html`<div class="done" role="status">${text && html`<p>${text}</p>`}</div>`;
}
