// What the balancer does, the load of each node, and why partitions stay where they are.
import { Action, ActionDialog, useAnswer, WithPermissions } from '/actions.js';
import { bytes, count, html, plural, useEffect, useState } from '/parts.js';

// Each answer reads the disks of all nodes.
const AGE_MS = 10000;

export function BalancePage() {
  const [refresh, setRefresh] = useState(0);
  const [all, setAll] = useState(false);
  const { data, error } = useAnswer(`/api/balance?all=${all}&refresh=${refresh}`);
  const [last, setLast] = useState();
  const again = () => setRefresh(old => old + 1);
  useEffect(() => {
    if (data) setLast(data);
  }, [data]);
  useEffect(() => {
    const timer = setInterval(() => document.hidden || again(), AGE_MS);
    return () => clearInterval(timer);
  }, []);
  return html`<${WithPermissions}><div class="head"><h1 class="grow">Balance</h1>${
    last &&
    html`
      ${
        last.phase === 'PAUSED'
          ? html`<${Action} name="balance" label="Resume" dialog=${Command} command="resume" after=${again} />`
          : html`<${Action} name="balance" label="Pause" dialog=${Command} command="pause" after=${again} />`
      }
      <${Action} name="balance" label="Rebalance now" primary dialog=${Command} command="now" after=${again} />`
  }</div>
    ${error && html`<p class="warn" role="status">${error}</p>`}${last && html`<${State} ...${last} all=${all} setAll=${setAll} />`}<//>`;
}

function State({ phase, text, nodes, moves, moveCount, copiedBytes, obstacles, all, setAll }) {
  return html`<p class=${phase === 'STUCK' ? 'warn' : undefined} role="status">Balancer: ${text}.</p>
    <div class="panel table"><table><thead><tr><th>Node</th><th class="number">Replicas</th><th class="number">Leaders</th><th class="number">Data</th>
        <th class="number minor">In/s</th><th class="number minor">Out/s</th><th class="number">After the moves</th></tr></thead>
      <tbody>${nodes.map(
        one => html`<tr key=${one.node}><td>${one.node}</td><td class="number">${count(one.replicas)}</td><td class="number">${count(one.leads)}</td>
        <td class="number">${bytes(one.bytes)}</td><td class="number minor">${bytes(one.bytesIn)}</td><td class="number minor">${bytes(one.bytesOut)}</td>
        <td class="number">${count(one.replicasThen)}, ${bytes(one.bytesThen)}</td></tr>`,
      )}</tbody></table></div>
    <p><label><input type="checkbox" checked=${all} onChange=${event => setAll(event.target.checked)} /> Preview a full rebalance</label></p>
    ${
      moveCount === 0
        ? html`<p class="empty">No moves are needed.</p>`
        : html`<p>${plural(moveCount, 'partition')}, ${bytes(copiedBytes)} to copy:</p>
      <div class="panel table"><table><thead><tr><th>Partition</th><th>From</th><th>To</th><th class="minor">Reason</th></tr></thead>
        <tbody>${moves.map(one => html`<tr key=${one.partition}><td>${one.partition}</td><td>${one.from.join(', ')}</td><td>${one.to.join(', ')}</td><td class="minor">${one.because}</td></tr>`)}</tbody></table></div>`
    }
    ${obstacles.map(one => html`<p><b>${one.subject}</b>: ${one.reason}. <span class="muted">${one.remedy}</span></p>`)}`;
}

const TEXTS = {
  now: ['Rebalance all nodes', 'Replicas and leaderships move until the nodes are balanced. Clients keep working.'],
  pause: [
    'Pause the balancer',
    'Moves in progress are cancelled. The balancer ignores new and lost nodes until you resume it.',
  ],
  resume: ['Resume the balancer', 'The balancer moves replicas to new nodes and replaces the replicas of lost nodes.'],
};

function Command({ command, after, close }) {
  const [title, text] = TEXTS[command];
  return html`<${ActionDialog} title=${title} verb=${title.split(' ')[0]} close=${close} after=${after}
    request=${{ method: 'POST', path: '/api/balance/' + command }} command=${'ritsem balance --' + command}><p>${text}</p><//>`;
}
