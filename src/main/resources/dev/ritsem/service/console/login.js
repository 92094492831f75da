// Who the user is: the login page of a node that takes passwords, and the name and "Log out" in the frame.
import { useAnswer } from '/actions.js';
import { go, html, request, useEffect, useState } from '/parts.js';
import { beginSignOn, finishSignOn } from '/sign-on.js';

const RETRY_MS = 3000;

// Shows its children once the node knows the user, and the login page before and after that.
// instead: the node that did not respond, so that the page continues here
export function Login({ instead, children }) {
  const [state, setState] = useState({});
  const [refusal, setRefusal] = useState('');
  useEffect(() => {
    let timer;
    const ask = () =>
      request('/api/me')
        .then(async response => {
          const body = await response.json();
          if (response.ok && !body.seesCluster && location.pathname === '/') go('/topics', true); // the first page that shows something
          if (response.status !== 401) setState(response.ok ? { me: body } : { error: body.error });
        })
        .catch(() => {
          timer = setTimeout(ask, RETRY_MS);
        });
    const unauthenticated = () => setState({ unauthenticated: true });
    addEventListener('unauthenticated', unauthenticated);
    addEventListener('user', ask);
    finishSignOn().then(setRefusal).then(ask);
    return () => {
      clearTimeout(timer);
      removeEventListener('unauthenticated', unauthenticated);
      removeEventListener('user', ask);
    };
  }, []);
  if (state.unauthenticated) return html`<${Page} instead=${instead} refusal=${refusal} />`;
  if (state.error) return html`<p class="empty" role="alert">${state.error}</p>`;
  return state.me ? children : null;
}

function Page({ instead, refusal }) {
  const [error = refusal, setError] = useState();
  const { data: provider } = useAnswer('/api/sign-on');
  const submit = event => {
    event.preventDefault();
    const form = new FormData(event.target);
    const pair = new TextEncoder().encode(`${form.get('user')}:${form.get('password')}`);
    request('/login', {
      method: 'POST',
      headers: { Authorization: 'Basic ' + btoa(String.fromCharCode(...pair)) },
    }).then(
      async response => (response.ok ? dispatchEvent(new Event('user')) : setError((await response.json()).error)),
      () => setError('The node is not responding.'),
    );
  };
  return html`<form class="login panel" onSubmit=${submit}>
    <h1><img src="/icon.svg" alt="" />Ritsem</h1>
    ${instead && html`<p class="notice" role="status">Node ${instead} did not respond, so this page continues here. Each node has its own login.</p>`}
    ${provider?.clientId && html`<button type="button" onClick=${() => beginSignOn(provider)}>Log in with single sign-on</button><p class="or muted small">or with a password</p>`}
    <label>User<input name="user" autocomplete="username" autocapitalize="none" required autofocus /></label>
    <label>Password<input name="password" type="password" autocomplete="current-password" required /></label>
    <button>Log in</button>
    ${error && html`<p class="bad" role="alert">${error}</p>`}
  </form>`;
}

const logOut = () => request('/logout', { method: 'POST' }).then(() => dispatchEvent(new Event('unauthenticated')));

export function User({ me }) {
  return html`<div class="me muted small"><p class="id" title=${'Cluster ID ' + me.clusterId}>${me.clusterId}</p><p>Node ${me.node}, user <b>${me.user}</b></p>
    ${me.session && html`<button class="plain" onClick=${logOut}>Log out</button>`}</div>`;
}
