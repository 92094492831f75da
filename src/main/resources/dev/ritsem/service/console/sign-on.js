// Single sign-on: the authorization code flow with PKCE (RFC 7636), as a public client.
import { go, request } from '/parts.js';

const KEY = 'sign-on';

const base64Url = bytes =>
  btoa(String.fromCharCode(...new Uint8Array(bytes)))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');
const secret = () => base64Url(crypto.getRandomValues(new Uint8Array(32)));
const client = provider => ({ client_id: provider.clientId, redirect_uri: location.origin + '/' });

// Leaves for the identity provider, which sends the browser back with a code.
export async function beginSignOn(provider) {
  const attempt = { provider, state: secret(), verifier: secret(), view: location.pathname + location.search };
  sessionStorage.setItem(KEY, JSON.stringify(attempt));
  const url = new URL(provider.authorizationUrl);
  Object.entries({
    ...client(provider),
    response_type: 'code',
    scope: provider.scope,
    state: attempt.state,
    code_challenge: base64Url(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(attempt.verifier))),
    code_challenge_method: 'S256',
  }).forEach(([name, value]) => url.searchParams.set(name, value));
  location.assign(url);
}

// Begins a session if the browser has just come back from an attempt of this tab. Returns the error, if there is one.
export async function finishSignOn() {
  const answer = new URLSearchParams(location.search);
  const attempt = JSON.parse(sessionStorage.getItem(KEY));
  if (!attempt || answer.get('state') !== attempt.state) return '';
  sessionStorage.removeItem(KEY);
  go(location.origin + attempt.view, true);
  const { token, error } = answer.has('code')
    ? await redeem(answer.get('code'), attempt)
    : { error: answer.get('error_description') || answer.get('error') };
  if (!token) return 'Single sign-on has failed: ' + (error || 'the identity provider sent no token');
  return request('/login', { method: 'POST', headers: { Authorization: 'Bearer ' + token } }).then(
    async response => (response.ok ? '' : 'The node does not accept the token: ' + (await response.json()).error),
    () => 'The node is not responding.',
  );
}

function redeem(code, { provider, verifier }) {
  const worker = new Worker('/api/token.js');
  return new Promise(resolve => {
    worker.onmessage = ({ data }) => resolve(data);
    worker.onerror = () => resolve({ error: 'the node is not responding' });
    worker.postMessage({
      url: provider.tokenUrl,
      form: { ...client(provider), grant_type: 'authorization_code', code, code_verifier: verifier },
    });
  }).finally(() => worker.terminate());
}
