// Finds out which other node responds, for nodes.js. The response itself is hidden from pages of other addresses, but
// not that there is one.
const PROBE_MS = 2000;
const responds = origin =>
  fetch(origin + '/health/live', { mode: 'no-cors', cache: 'no-store', signal: AbortSignal.timeout(PROBE_MS) }).then(
    () => origin,
  );

self.onmessage = ({ data: origins }) =>
  Promise.any(origins.map(responds))
    .catch(() => '')
    .then(postMessage);
