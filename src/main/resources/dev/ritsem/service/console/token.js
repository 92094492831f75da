// A worker that exchanges the code of a single sign-on for a token. Unlike the page, it may connect to the identity provider.
self.onmessage = async ({ data: { url, form } }) => {
  try {
    const response = await fetch(url, { method: 'POST', body: new URLSearchParams(form), credentials: 'omit' });
    const body = await response.json();
    postMessage({ token: body.access_token, error: body.error_description || body.error });
  } catch {
    postMessage({ error: `${url} does not respond, or does not allow requests from ${location.origin}` });
  }
};
