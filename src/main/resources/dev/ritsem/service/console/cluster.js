// The first page and the nodes: a picture of the cluster, its charts, and what is wrong.
import { useAnswer } from '/actions.js';
import { bytes, count, duration, html, Live, plural, Trend, useEffect, useState } from '/parts.js';

const COLOURS = { HEALTHY: 'ok', UNKNOWN: 'warn', DEGRADED: 'warn', FAILING: 'bad' };

const milliseconds = value => (value == null ? '–' : count(value) + ' ms');

export function HealthPage() {
  return html`<${Live} path="/api/health">${view => {
    const { health, silent, behind } = view;
    const responding = health.nodes.filter(node => node.up && !silent[node.id]).length;
    return html`
    <div class=${'verdict ' + COLOURS[health.status]}><span class="dot"></span><h1>${health.summary}</h1></div>
    <p class="facts muted">${count(responding)} of ${plural(health.nodes.length, 'node')} responding · ${plural(health.topics, 'topic')} · ${plural(health.partitions, 'partition')}</p>
    <${Picture} view=${view} />
    <${Charts} ...${view} />
    <${Lines} title="Problems" all=${health.problems.filter(one => one.severity !== 'HEALTHY').map(problemLine)} />
    <${Lines} title="Lagging groups" all=${behind.map(groupLine)} />
    <${Lines} title="Notes" all=${health.problems.filter(one => one.severity === 'HEALTHY').map(problemLine)} />
    <${Links} />`;
  }}<//>`;
}

export function NodesPage() {
  return html`<div class="head"><h1>Nodes</h1></div><${Live} path="/api/health">${view => html`
    <${Picture} view=${view} />
    <div class="nodes">${nodesOf(view).map(node => html`<${NodeFacts} key=${node.id} ...${node} />`)}</div>`}<//>`;
}

// ---- The picture

// By rack. silence: why nothing is known of its disks
const nodesOf = ({ health, picture, disks, silent }) =>
  health.nodes
    .map(node => ({
      ...node,
      rack: picture.racks[node.id] ?? '',
      load: node.up && !silent[node.id] ? picture.loads[node.id] : undefined,
      silence: silent[node.id],
      disks: disks.filter(disk => disk.node === node.id),
    }))
    .sort((one, other) => one.rack.localeCompare(other.rack) || one.id - other.id);

// The nodes stand in a row of equal columns, so the lines above them need no measuring.
function Picture({ view }) {
  const nodes = nodesOf(view);
  const racks = [...Map.groupBy(nodes, node => node.rack)];
  const busiest = Math.max(
    1,
    ...nodes.flatMap(({ load }) => (load ? [load.bytesInPerSecond, load.bytesOutPerSecond] : [])),
  );
  return html`<div class="panel picture"><div style=${{ '--nodes': nodes.length }}>
    ${view.picture.replication.length > 0 && html`<${Replication} nodes=${nodes} pairs=${view.picture.replication} />`}
    <div class="racks">${racks.map(
      ([
        rack,
        own,
      ]) => html`<section class=${rack ? 'rack named' : 'rack'} key=${rack} style=${{ '--nodes': own.length }}>
        ${own.map(node => html`<${Node} key=${node.id} ...${node} busiest=${busiest} />`)}${rack && html`<h3 title="Rack">${rack}</h3>`}</section>`,
    )}</div></div></div>`;
}

// With more lines, only those that lack replicas have a label.
const LABELS_MAX = 6;

function Replication({ nodes, pairs }) {
  const middle = id => ((nodes.findIndex(node => node.id === id) + 0.5) / nodes.length) * 100;
  const most = Math.max(...pairs.map(pair => pair.replicas));
  const arcs = pairs.toReversed().map(pair => {
    const [from, to] = [middle(pair.low), middle(pair.high)];
    const span = Math.abs(to - from) / (100 - 100 / nodes.length);
    return { ...pair, from, to, top: 100 - 84 * span ** 1.1 };
  });
  const text = arc =>
    arc.behind > 0 ? `${count(arc.behind)} of ${count(arc.replicas)} not in sync` : plural(arc.replicas, 'replica');
  return html`<div class="replication">
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="Replication between the nodes">${arcs.map(
      arc => html`<path class=${arc.behind > 0 ? 'bad' : 'accent'} stroke-width=${1 + (2 * arc.replicas) / most}
        d=${`M ${arc.from} 100 A ${Math.abs(arc.to - arc.from) / 2} ${100 - arc.top} 0 0 ${+(arc.from < arc.to)} ${arc.to} 100`}>
        <title>Nodes ${arc.low} and ${arc.high}: ${text(arc)}</title></path>`,
    )}</svg>
    ${arcs
      .filter(arc => arcs.length <= LABELS_MAX || arc.behind > 0)
      .slice(-LABELS_MAX)
      .map(
        arc =>
          html`<span class=${arc.behind > 0 ? 'bad' : 'muted'} style=${{ left: (arc.from + arc.to) / 2 + '%', top: arc.top + '%' }}>${text(arc)}</span>`,
      )}</div>`;
}

const Name = ({ id, up, silence, controller }) =>
  html`<header><span class=${'dot ' + (!up ? 'bad' : silence ? 'warn' : 'ok')}></span><span><a href=${'/nodes/' + id}>Node ${id}</a>${!up && html` <span class="bad">is down</span>`}</span>
    ${controller && html`<span class="label">controller</span>`}</header>`;

function Node({ busiest, ...node }) {
  const traffic = (name, rate) =>
    html`<span>${name}</span><progress max=${busiest} value=${rate}></progress><span>${bytes(rate)}/s</span>`;
  return html`<div class="node"><${Name} ...${node} />
    <p class="muted small">Leads ${count(node.leads)} of ${plural(node.replicas, 'replica')}</p>
    ${node.up && node.silence && html`<p class="small warn">State unknown: ${node.silence}</p>`}
    <div class="load muted">
      ${node.load && [traffic('In', node.load.bytesInPerSecond), traffic('Out', node.load.bytesOutPerSecond)]}
      ${node.disks.map(disk => html`<${Disk} ...${disk} />`)}</div>
    ${node.up && !node.silence && !node.restart.allowed && html`<p class="small warn" title=${node.restart.reason}>${restartVerdict(node.restart)}</p>`}</div>`;
}

// The node knows its own bytes and what is free; others' files are not its business.
function Disk({ path, failed, usedBytes, usableBytes }) {
  if (failed) return html`<span class="bad wide">Disk failed: ${path}</span>`;
  if (usableBytes < 0) return html`<span class="wide" title=${path}>Disk: free space unknown</span>`;
  const whole = usedBytes + usableBytes;
  return html`<span title=${path}>Disk</span><meter min="0" max=${whole} low=${whole * 0.8} high=${whole * 0.95} optimum="0" value=${usedBytes}></meter>
    <span>${bytes(usableBytes)} free</span>`;
}

const restartVerdict = ({ allowed, isOutageInevitable }) =>
  allowed ? 'Safe to restart' : isOutageInevitable ? 'A restart causes an outage' : 'Do not restart';

function NodeFacts(node) {
  const { load, restart, disks } = node;
  const facts = {
    Address: node.address,
    Rack: node.rack || 'none',
    Version: load?.version,
    Uptime: load && duration(Math.max(0, Math.round((Date.now() - load.startedMs) / 1000))),
    'Produce, p99': milliseconds(load?.produceMs),
    Records: disks.length > 0 && bytes(disks.reduce((sum, disk) => sum + disk.usedBytes, 0)),
  };
  return html`<section class="panel node"><${Name} ...${node} />
    <dl class="small">${Object.entries(facts).map(([name, value]) => html`<dt>${name}</dt><dd>${value || '–'}</dd>`)}</dl>
    ${node.up && !node.silence && html`<p class="small"><span class=${restart.allowed ? 'ok' : 'warn'}>${restartVerdict(restart)}</span><span class="muted">: ${restart.reason}</span></p>`}
    ${node.up && html`<p class="small"><a href=${'/nodes/' + node.id}>Settings</a></p>`}</section>`;
}

// ---- Charts

const Charts = ({ recordsPerSecond, picture, lag }) => html`<div class="charts">
  <${Trend} title="Records written per second" series="records" value=${recordsPerSecond} format=${count} />
  <${Trend} title="Produce latency, p99" series="latency" value=${picture.produceMs} format=${milliseconds} />
  <${Trend} title="Lag of all groups, in records" series=${lag == null ? undefined : 'lag'} value=${lag} format=${count} /></div>`;

// ---- What is wrong: one line each, which opens

const Lines = ({ title, all }) =>
  all.length > 0 &&
  html`<h2>${title}</h2><div class="panel">${all.map(
    line => html`<details class="line" key=${line.key}><summary><span class=${'dot ' + line.colour}></span><span>${line.text}</span></summary>
      <p>${line.details} <a href=${line.link}>Show</a></p></details>`,
  )}</div>`;

const VIEWS = [
  [/partition|isr|replicated/, '/partitions'],
  [/group/, '/groups'],
  [/connector/, '/connectors'],
  [/link|restore/, '/topics'],
  [/nodes-down/, '/changes?search=node'],
  [/./, '/nodes'],
];

const problemLine = ({ kind, severity, text, next, examples, count: all }) => ({
  key: kind + examples[0],
  colour: COLOURS[severity],
  text,
  details: html`${!/^(nodes-down|unknown)$/.test(kind) && html`<span class="mono">${examples.slice(0, 5).join(' ')}${all > 5 && ' …'}</span><br />`}${next}.`,
  link: VIEWS.find(([kinds]) => kinds.test(kind))[1],
});

const groupLine = ({ group, lag, seconds, verdict }) => ({
  key: group,
  colour: 'warn',
  text: html`<b>${group}</b> is behind by ${lag == null ? duration(seconds) : `${plural(lag, 'record')} (${duration(seconds)})`}`,
  details: verdict + '.',
  link: '/groups/' + encodeURIComponent(group),
});

// ---- Links

const LINKS_INTERVAL_MS = 5000;

function Links() {
  const [version, setVersion] = useState(0);
  const { data, error, status, isOld } = useAnswer('/api/links', version);
  useEffect(() => {
    if (isOld || status === 403 || data?.length === 0) return;
    const timer = setTimeout(() => setVersion(version + 1), LINKS_INTERVAL_MS);
    return () => clearTimeout(timer);
  }, [isOld, version]);
  if (error) return status !== 403 && html`<p class="muted">Links cannot be listed: ${error}</p>`;
  const known = (link, value, format) => (link.state === 'promoted' ? '–' : value == null ? 'unknown' : format(value));
  return (
    data?.length > 0 &&
    html`<h2>Links</h2><div class="panel table"><table>
      <thead><tr><th>Link</th><th class="minor">Source</th><th>State</th><th class="number minor">Partitions</th><th class="number">Lag in records</th><th class="number">Lag in seconds</th></tr></thead>
      <tbody>${data.map(
        link => html`<tr key=${link.name}><td>${link.name}${link.problems.map(text => html`<div class="bad">${text}</div>`)}</td>
        <td class="minor">${link.source}</td><td>${link.state}</td><td class="number minor">${count(link.partitions)}</td>
        <td class="number">${known(link, link.lagRecords, count)}</td><td class="number">${known(link, link.lagMs, ms => (ms / 1000).toFixed(1))}</td></tr>`,
      )}</tbody></table></div>`
  );
}
