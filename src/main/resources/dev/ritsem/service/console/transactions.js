// Transactional IDs and their current transactions.
import { count, duration, html, Live, Search, time, useAddress } from '/parts.js';

export function TransactionsPage() {
  const search = useAddress().query.get('search') || '';
  return html`<div class="head"><h1 class="grow">Transactions</h1><${Search} hint="Search transactional IDs" /></div>
    <${Live} path=${'/api/transactions?' + new URLSearchParams({ search })}>${({ total, rows, missing }) => html`
      <div class="panel table">${
        rows.length === 0
          ? html`<p class="empty">No transactional IDs found that you can access.</p>`
          : html`<table>
        <thead><tr><th>Transactional ID</th><th>State</th><th>Open since</th><th class="minor">Timeout</th><th class="minor">Partitions</th></tr></thead>
        <tbody>${rows.map(row => html`<${Row} key=${row.id} row=${row} />`)}</tbody></table>`
      }</div>
      ${total > rows.length && html`<p class="muted">Showing ${count(rows.length)} of ${count(total)}, open transactions first. Search to find the rest.</p>`}
      ${missing.map(reason => html`<p class="warn" role="status">Could not read ${reason}</p>`)}`}<//>
    <p class="muted small">To abort an open transaction and fence its producer, run <code>ritsem transactions terminate --transactional-id ID</code>.</p>`;
}

function Row({ row }) {
  const isOpen = row.state === 'Ongoing';
  return html`<tr><td><b>${row.id}</b><div class="small muted">Producer ${row.producerId}, epoch ${row.producerEpoch}, coordinator ${row.coordinator}</div></td>
    <td class=${isOpen ? 'warn' : ''}>${row.state}</td><td>${isOpen ? time(row.startMs) : '–'}</td><td class="minor">${duration(row.timeoutMs / 1000)}</td>
    <td class="minor small">${row.partitions.slice(0, 5).join(', ') || '–'}${row.partitions.length > 5 && ` and ${count(row.partitions.length - 5 + row.morePartitions)} more`}</td></tr>`;
}
