// The users: their passwords, permissions and quotas.
import { Action, ActionDialog, Field, option, WithPermissions, written } from '/actions.js';
import { bytes, count, go, html, Live, Search, useAddress, useState } from '/parts.js';

const of = name => '/api/users/' + encodeURIComponent(name);
const EVERYBODY = '*';
const called = name => name === EVERYBODY ? 'All users' : name;

// The quotas by Kafka's names: the words, the option of the command, and the number as text.
const QUOTAS = {
  producer_byte_rate: { label: 'Writes per second', option: '--produce', text: bytes, hint: 'Bytes, as in 500k or 10M' },
  consumer_byte_rate: { label: 'Reads per second', option: '--fetch', text: bytes, hint: 'Bytes, as in 500k or 10M' },
  request_percentage: { label: 'Share of a processor', option: '--request-percent', text: value => count(value) + ' %', hint: 'Percent, for its requests' },
  controller_mutation_rate: { label: 'Partitions per second', option: '--mutations', text: count, hint: 'That it creates or deletes' },
};

const quotaText = quotas => Object.entries(quotas).map(([name, value]) => `${QUOTAS[name]?.label || name}: ${(QUOTAS[name]?.text || count)(value)}`).join(', ');
const aclText = acl => `${acl.permission === 'deny' ? 'not ' : ''}${acl.operation.replace('-', ' ')} ${acl.type === 'cluster' ? 'the cluster' : `${acl.type.replace('-', ' ')} ${acl.name}`}`;

export function UsersPage() {
  const { query } = useAddress();
  return html`<${WithPermissions}><div class="head"><h1 class="grow">Users</h1><${Search} hint="Name of a user" /><${Action} name="create-user" label="Create user" primary dialog=${Create} /></div>
    <${Live} path=${'/api/users?' + new URLSearchParams({ search: query.get('search') || '' })}>${users => html`
      <div class="panel table">${users.length === 0 ? html`<p class="empty">There is no such user.</p>` : html`<table>
        <thead><tr><th>User</th><th class="minor">Password</th><th>May</th><th class="minor">Quotas</th></tr></thead>
        <tbody>${users.map(user => html`<tr key=${user.name}><td><a href=${'/users/' + encodeURIComponent(user.name)}>${called(user.name)}</a></td>
          <td class="minor">${user.password ? 'yes' : '–'}</td>
          <td>${!user.acls ? html`<span class="warn">everything: no authorizer</span>` : user.acls.length === 0 ? html`<span class="muted">nothing of its own</span>` : user.acls.slice(0, 3).map(aclText).join(', ') + (user.acls.length > 3 ? ` and ${user.acls.length - 3} more` : '')}</td>
          <td class="minor small">${quotaText(user.quotas) || '–'}</td></tr>`)}</tbody></table>`}</div>`}<//>
    <p class="muted small">Users with certificates, tokens, or passwords in files are here only with their permissions and quotas. Super users may do everything.</p><//>`;
}

export function UserPage({ name }) {
  return html`<${WithPermissions}><${Live} path=${of(name)}>${user => html`
    <div class="head"><h1 class="name">${called(name)}</h1><div class="actions">
      ${name !== EVERYBODY && html`<${Action} name="change-password" label=${user.password ? 'Change password' : 'Set password'} dialog=${Password} user=${user} />`}
      <${Action} name="change-quotas" label="Quotas" dialog=${Quotas} user=${user} />
      ${user.password && html`<${Action} name="delete-user" label="Delete" dialog=${Delete} user=${user} />`}</div></div>
    <p>${quotaText(user.quotas) || 'No quotas.'}</p>
    <div class="head section"><h2>Permissions</h2>${user.acls && html`<${Action} name="allow" label="Allow or deny" dialog=${Allow} user=${user} />`}</div>
    <div class="panel table">${!user.acls ? html`<p class="empty">This cluster has no authorizer, so every client may do everything. Set <code>authorizer.class.name</code> to enable ACLs.</p>`
      : user.acls.length === 0 ? html`<p class="empty">Nothing is allowed or denied to ${name === EVERYBODY ? 'all users' : 'this user alone'}.</p>` : html`<table>
      <thead><tr><th>Permission</th><th>On</th><th class="minor">From</th><th></th></tr></thead>
      <tbody>${user.acls.map(acl => html`<tr key=${JSON.stringify(acl)}><td><span class=${acl.permission === 'deny' ? 'bad' : 'ok'}>${acl.permission}</span> ${acl.operation.replace('-', ' ')}</td>
        <td>${acl.type === 'cluster' ? 'the cluster' : html`${acl.type.replace('-', ' ')} <b>${acl.name}</b>`}</td><td class="minor">${acl.host === '*' ? 'anywhere' : acl.host}</td>
        <td class="number"><${Action} name="remove-acl" label="Remove" dialog=${RemoveAcl} user=${user} acl=${acl} /></td></tr>`)}</tbody></table>`}</div>`}<//><//>`;
}

function Create({ close }) {
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  return html`<${ActionDialog} title="Create a user" verb="Create user" close=${close} after=${() => go('/users/' + encodeURIComponent(name))}
    request=${{ method: 'POST', path: '/api/users', body: { name, password } }} command=${['ritsem users add', name || 'NAME']}>
    <${Field} label="Name" value=${name} set=${setName} required autofocus />
    <${Field} label="Password" value=${password} set=${setPassword} type="password" required autocomplete="new-password" hint="Clients log in with it by SCRAM. The command asks for it." />
  <//>`;
}

function Password({ user, close }) {
  const [password, setPassword] = useState('');
  return html`<${ActionDialog} title=${'Password of ' + user.name} verb="Save" close=${close}
    request=${{ method: 'PUT', path: of(user.name) + '/password', body: { password } }} command=${[user.password ? 'ritsem users password' : 'ritsem users add', user.name]}>
    <${Field} label="New password" value=${password} set=${setPassword} type="password" required autofocus autocomplete="new-password" hint="Open connections stay; new ones need it." />
  <//>`;
}

function Delete({ user, close }) {
  return html`<${ActionDialog} title=${'Delete ' + user.name} verb="Delete user" danger=${user.name} close=${close} after=${() => go('/users')}
    request=${{ method: 'DELETE', path: of(user.name) }} command=${['ritsem users remove', user.name]}>
    <p class="loss">Clients can no longer log in as <b>${user.name}</b>. Open connections, permissions and quotas stay.</p><//>`;
}

// '10M' as a number; null without text, undefined if it is none.
function amount(text) {
  if (!text.trim()) return null;
  const [, digits, factor] = text.trim().match(/^(\d+(?:\.\d+)?)([kMG]?)$/) || [];
  return digits && +digits * { '': 1, k: 1e3, M: 1e6, G: 1e9 }[factor];
}

function Quotas({ user, close }) {
  const [texts, setTexts] = useState(Object.fromEntries(Object.keys(QUOTAS).map(name => [name, user.quotas[name] == null ? '' : String(user.quotas[name])])));
  const changed = Object.entries(texts).map(([name, text]) => [name, amount(text)]).filter(([name, value]) => value !== (user.quotas[name] ?? null));
  const who = user.name === EVERYBODY ? '--user-defaults' : option('--user', user.name);
  const kept = Object.keys(QUOTAS).filter(name => amount(texts[name]));
  const isRemoving = changed.some(([, value]) => value === null);
  const set = kept.length > 0 && written(['ritsem quotas set', who, kept.map(name => option(QUOTAS[name].option, texts[name].trim()))]);
  return html`<${ActionDialog} title=${'Quotas of ' + called(user.name).toLowerCase()} verb="Save" close=${close}
    ready=${changed.length > 0 && changed.every(([, value]) => value !== undefined)} request=${{ method: 'PUT', path: of(user.name) + '/quotas', body: { quotas: Object.fromEntries(changed) } }}
    command=${[isRemoving && written(['ritsem quotas remove', who]), set].filter(Boolean).join(' && ') || 'ritsem quotas list'}>
    <p class="muted">${user.name === EVERYBODY ? 'They hold for each user without quotas of its own. ' : ''}A quota counts on each node. Clients that exceed one wait; nothing is refused.</p>
    <div class="row">${Object.entries(QUOTAS).map(([name, quota], index) => html`<${Field} label=${quota.label} value=${texts[name]} set=${text => setTexts({ ...texts, [name]: text })}
      placeholder="no limit" hint=${quota.hint} pattern="\\d+(\\.\\d+)?[kMG]?" title="A number, perhaps with k, M or G" autofocus=${index === 0} />`)}</div>
  <//>`;
}

// By the options of the command.
const ACL_KINDS = [['read', 'Read a topic'], ['write', 'Write to a topic'], ['create', 'Create a topic'], ['alter', 'Change the partitions and settings of a topic'],
  ['delete', 'Delete a topic or its records'], ['describe', 'See that a topic exists'], ['group', 'Be a member of a group and commit its offsets'], ['delete-group', 'Delete a group'],
  ['transactional-id', 'Write transactions under an id'], ['cluster', 'Do something with the cluster']];
const OPERATIONS = ['describe', 'describe-configs', 'create', 'alter', 'alter-configs', 'cluster-action', 'idempotent-write', 'all'];

function Allow({ user, close }) {
  const [permission, setPermission] = useState('allow');
  const [kind, setKind] = useState('read');
  const [name, setName] = useState('');
  const [operation, setOperation] = useState(OPERATIONS[0]);
  const value = kind === 'cluster' ? operation : name;
  return html`<${ActionDialog} title=${'Permissions of ' + called(user.name).toLowerCase()} verb=${permission === 'allow' ? 'Allow' : 'Deny'} close=${close}
    request=${{ method: 'POST', path: of(user.name) + '/acls', body: { kind, name: value, deny: permission === 'deny' } }}
    command=${['ritsem acls ' + permission, option('--user', user.name), option('--' + kind, value || 'NAME')]}>
    <${Field} label="Permission" value=${permission} set=${setPermission} options=${[['allow', 'Allow'], ['deny', 'Deny, whatever else allows it']]} />
    <${Field} label="To" value=${kind} set=${setKind} options=${ACL_KINDS} autofocus />
    ${kind === 'cluster' ? html`<${Field} label="Operation" value=${operation} set=${setOperation} options=${OPERATIONS} />`
      : html`<${Field} label="Name" value=${name} set=${setName} required hint="An asterisk at the end stands for all names that begin so." />`}
  <//>`;
}

// The option of the command for a permission; undefined if it has none.
const optionOf = ({ type, operation }) => type === 'cluster' ? 'cluster'
  : ({ topic: { read: 'read', write: 'write', create: 'create', delete: 'delete', describe: 'describe' }, group: { read: 'group', delete: 'delete-group' }, 'transactional-id': { write: 'transactional-id' } })[type]?.[operation];

function RemoveAcl({ user, acl, close }) {
  const isPrefix = acl.name.endsWith('*') && acl.name.length > 1;
  const known = optionOf(acl);
  return html`<${ActionDialog} title="Remove a permission" verb="Remove" close=${close} request=${{ method: 'DELETE', path: of(user.name) + '/acls', body: acl }}
    command=${known ? ['ritsem acls remove', option('--user', user.name), option('--' + known, acl.type === 'cluster' ? acl.operation : acl.name)]
      : ['kafka-acls --remove', option(`--${acl.permission}-principal`, 'User:' + user.name), option('--operation', acl.operation.replace('-', '')),
        option('--' + acl.type, isPrefix ? acl.name.slice(0, -1) : acl.name), isPrefix ? ['--resource-pattern-type', 'prefixed'] : []]}>
    <p><b>${called(user.name)}</b>: ${acl.permission} ${aclText({ ...acl, permission: '' })}${acl.host !== '*' && ` from ${acl.host}`}</p><//>`;
}
