// The users: their passwords, permissions and quotas.
import { Action, ActionDialog, Field, option, WithPermissions, written } from '/actions.js';
import { bytes, count, go, html, Live, Search, useAddress, useState } from '/parts.js';

const of = name => '/api/users/' + encodeURIComponent(name);
const EVERYBODY = '*';
const called = name => (name === EVERYBODY ? 'All users' : name);

// The quotas by Kafka's names: the words, the option of the command, and the number as text.
const QUOTAS = {
  producer_byte_rate: {
    label: 'Produce rate',
    option: '--produce',
    text: value => bytes(value) + '/s',
    hint: 'Bytes per second, such as 500k or 10M',
  },
  consumer_byte_rate: {
    label: 'Fetch rate',
    option: '--fetch',
    text: value => bytes(value) + '/s',
    hint: 'Bytes per second, such as 500k or 10M',
  },
  request_percentage: {
    label: 'Request time',
    option: '--request-percent',
    text: value => count(value) + ' %',
    hint: 'Percent of one thread',
  },
  controller_mutation_rate: {
    label: 'Partition mutation rate',
    option: '--mutations',
    text: count,
    hint: 'Partitions created or deleted per second',
  },
};

const quotaText = quotas =>
  Object.entries(quotas)
    .map(([name, value]) => `${QUOTAS[name]?.label || name}: ${(QUOTAS[name]?.text || count)(value)}`)
    .join(', ');
const aclText = acl =>
  `${acl.permission === 'deny' ? 'denied: ' : ''}${acl.operation.replace('-', ' ')} on ${acl.type === 'cluster' ? 'the cluster' : `${acl.type.replace('-', ' ')} ${acl.name}`}`;

export function UsersPage() {
  const { query } = useAddress();
  return html`<${WithPermissions}><div class="head"><h1 class="grow">Users</h1><${Search} hint="Search users" /><${Action} name="create-user" label="Create user" primary dialog=${Create} /></div>
    <${Live} path=${'/api/users?' + new URLSearchParams({ search: query.get('search') || '' })}>${users => html`
      <div class="panel table">${
        users.length === 0
          ? html`<p class="empty">No users found.</p>`
          : html`<table>
        <thead><tr><th>User</th><th class="minor">Password</th><th>Permissions</th><th class="minor">Quotas</th></tr></thead>
        <tbody>${users.map(
          user => html`<tr key=${user.name}><td><a href=${'/users/' + encodeURIComponent(user.name)}>${called(user.name)}</a></td>
          <td class="minor">${user.password ? 'yes' : '–'}</td>
          <td>${!user.acls ? html`<span class="warn">all (no authorizer)</span>` : user.acls.length === 0 ? html`<span class="muted">no ACLs</span>` : user.acls.slice(0, 3).map(aclText).join(', ') + (user.acls.length > 3 ? ` and ${user.acls.length - 3} more` : '')}</td>
          <td class="minor">${quotaText(user.quotas) || '–'}</td></tr>`,
        )}</tbody></table>`
      }</div>`}<//>
    <p class="muted small">Users who authenticate with certificates, tokens or password files are listed only if they have ACLs or quotas. Super users bypass ACLs.</p><//>`;
}

export function UserPage({ name }) {
  return html`<${WithPermissions}><${Live} path=${of(name)}>${user => html`
    <div class="head"><h1 class="name">${called(name)}</h1><div class="actions">
      ${name !== EVERYBODY && html`<${Action} name="change-password" label=${user.password ? 'Change password' : 'Set password'} dialog=${Password} user=${user} />`}
      <${Action} name="change-quotas" label="Quotas" dialog=${Quotas} user=${user} />
      ${user.password && html`<${Action} name="delete-user" label="Delete" danger dialog=${Delete} user=${user} />`}</div></div>
    <p>${quotaText(user.quotas) || 'No quotas.'}</p>
    <div class="head section"><h2>Permissions</h2>${user.acls && html`<${Action} name="allow" label="Add ACL" dialog=${Allow} user=${user} />`}</div>
    <div class="panel table">${
      !user.acls
        ? html`<p class="empty">This cluster has no authorizer, so every client has full access. Set <code>authorizer.class.name</code> to enable ACLs.</p>`
        : user.acls.length === 0
          ? html`<p class="empty">No ACLs for ${name === EVERYBODY ? 'all users' : 'this user'}.</p>`
          : html`<table>
      <thead><tr><th>Permission</th><th>Resource</th><th class="minor">Host</th><th></th></tr></thead>
      <tbody>${user.acls.map(
        acl => html`<tr key=${JSON.stringify(acl)}><td><span class=${acl.permission === 'deny' ? 'bad' : 'ok'}>${acl.permission}</span> ${acl.operation.replace('-', ' ')}</td>
        <td>${acl.type === 'cluster' ? 'the cluster' : html`${acl.type.replace('-', ' ')} <b>${acl.name}</b>`}</td><td class="minor">${acl.host === '*' ? 'any' : acl.host}</td>
        <td class="number"><${Action} name="remove-acl" label="Remove" danger dialog=${RemoveAcl} user=${user} acl=${acl} /></td></tr>`,
      )}</tbody></table>`
    }</div>`}<//><//>`;
}

function Create({ close }) {
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  return html`<${ActionDialog} title="Create a user" verb="Create user" close=${close} after=${() => go('/users/' + encodeURIComponent(name))}
    request=${{ method: 'POST', path: '/api/users', body: { name, password } }} command=${['ritsem users add', name || 'NAME']}>
    <${Field} label="Name" value=${name} set=${setName} required autofocus />
    <${Field} label="Password" value=${password} set=${setPassword} type="password" required autocomplete="new-password" hint="Used for SASL/SCRAM authentication. The command prompts for it." />
  <//>`;
}

function Password({ user, close }) {
  const [password, setPassword] = useState('');
  return html`<${ActionDialog} title=${'Password of ' + user.name} verb="Save" close=${close}
    request=${{ method: 'PUT', path: of(user.name) + '/password', body: { password } }} command=${[user.password ? 'ritsem users password' : 'ritsem users add', user.name]}>
    <${Field} label="New password" value=${password} set=${setPassword} type="password" required autofocus autocomplete="new-password" hint="Existing connections stay open." />
  <//>`;
}

function Delete({ user, close }) {
  return html`<${ActionDialog} title=${'Delete ' + user.name} verb="Delete user" danger=${user.name} close=${close} after=${() => go('/users')}
    request=${{ method: 'DELETE', path: of(user.name) }} command=${['ritsem users remove', user.name]}>
    <p class="loss">Clients can no longer authenticate as <b>${user.name}</b>. Existing connections, ACLs and quotas remain.</p><//>`;
}

// '10M' as a number; null without text, undefined if it is none.
function amount(text) {
  if (!text.trim()) return null;
  const [, digits, factor] = text.trim().match(/^(\d+(?:\.\d+)?)([kMG]?)$/) || [];
  return digits && +digits * { '': 1, k: 1e3, M: 1e6, G: 1e9 }[factor];
}

function Quotas({ user, close }) {
  const [texts, setTexts] = useState(
    Object.fromEntries(
      Object.keys(QUOTAS).map(name => [name, user.quotas[name] == null ? '' : String(user.quotas[name])]),
    ),
  );
  const changed = Object.entries(texts)
    .map(([name, text]) => [name, amount(text)])
    .filter(([name, value]) => value !== (user.quotas[name] ?? null));
  const who = user.name === EVERYBODY ? '--user-defaults' : option('--user', user.name);
  const kept = Object.keys(QUOTAS).filter(name => amount(texts[name]));
  const isRemoving = changed.some(([, value]) => value === null);
  const set =
    kept.length > 0 &&
    written(['ritsem quotas set', who, kept.map(name => option(QUOTAS[name].option, texts[name].trim()))]);
  return html`<${ActionDialog} title=${'Quotas of ' + called(user.name)} verb="Save" close=${close}
    ready=${changed.length > 0 && changed.every(([, value]) => value !== undefined)} request=${{ method: 'PUT', path: of(user.name) + '/quotas', body: { quotas: Object.fromEntries(changed) } }}
    command=${[isRemoving && written(['ritsem quotas remove', who]), set].filter(Boolean).join(' && ') || 'ritsem quotas list'}>
    <p class="muted">${user.name === EVERYBODY ? 'These defaults apply to every user who has no quota. ' : ''}Quotas apply per node, except for the mutation rate. Clients that exceed a quota are throttled.</p>
    <div class="row">${Object.entries(QUOTAS).map(
      (
        [name, quota],
        index,
      ) => html`<${Field} label=${quota.label} value=${texts[name]} set=${text => setTexts({ ...texts, [name]: text })}
      placeholder="no limit" hint=${quota.hint} pattern="\\d+(\\.\\d+)?[kMG]?" title="A number, optionally followed by k, M or G" autofocus=${index === 0} />`,
    )}</div>
  <//>`;
}

// By the options of the command.
const ACL_KINDS = [
  ['read', 'Read a topic'],
  ['write', 'Write to a topic'],
  ['create', 'Create a topic'],
  ['alter', 'Change the partitions and settings of a topic'],
  ['delete', 'Delete a topic or its records'],
  ['describe', 'Describe a topic'],
  ['group', 'Join a group and commit offsets'],
  ['delete-group', 'Delete a group'],
  ['transactional-id', 'Use a transactional ID'],
  ['cluster', 'Perform a cluster operation'],
];
const OPERATIONS = [
  'describe',
  'describe-configs',
  'create',
  'alter',
  'alter-configs',
  'cluster-action',
  'idempotent-write',
  'all',
];

function Allow({ user, close }) {
  const [permission, setPermission] = useState('allow');
  const [kind, setKind] = useState('read');
  const [name, setName] = useState('');
  const [operation, setOperation] = useState(OPERATIONS[0]);
  const value = kind === 'cluster' ? operation : name;
  return html`<${ActionDialog} title=${'Permissions of ' + called(user.name)} verb=${permission === 'allow' ? 'Allow' : 'Deny'} close=${close}
    request=${{ method: 'POST', path: of(user.name) + '/acls', body: { kind, name: value, deny: permission === 'deny' } }}
    command=${['ritsem acls ' + permission, option('--user', user.name), option('--' + kind, value || 'NAME')]}>
    <${Field} label="Permission" value=${permission} set=${setPermission} options=${[['allow', 'Allow'], ['deny', 'Deny (overrides Allow)']]} />
    <${Field} label="Access" value=${kind} set=${setKind} options=${ACL_KINDS} autofocus />
    ${
      kind === 'cluster'
        ? html`<${Field} label="Operation" value=${operation} set=${setOperation} options=${OPERATIONS} />`
        : html`<${Field} label="Name" value=${name} set=${setName} required hint="End the name with * to match a prefix." />`
    }
  <//>`;
}

// The option of the command for a permission; undefined if it has none.
const optionOf = ({ type, operation }) =>
  type === 'cluster'
    ? 'cluster'
    : {
        topic: { read: 'read', write: 'write', create: 'create', delete: 'delete', describe: 'describe' },
        group: { read: 'group', delete: 'delete-group' },
        'transactional-id': { write: 'transactional-id' },
      }[type]?.[operation];

function RemoveAcl({ user, acl, close }) {
  const isPrefix = acl.name.endsWith('*') && acl.name.length > 1;
  const known = optionOf(acl);
  return html`<${ActionDialog} title="Remove an ACL" verb="Remove" danger close=${close} request=${{ method: 'DELETE', path: of(user.name) + '/acls', body: acl }}
    command=${
      known
        ? [
            'ritsem acls remove',
            option('--user', user.name),
            option('--' + known, acl.type === 'cluster' ? acl.operation : acl.name),
          ]
        : [
            'kafka-acls --remove',
            option(`--${acl.permission}-principal`, 'User:' + user.name),
            option('--operation', acl.operation.replace('-', '')),
            option('--' + acl.type, isPrefix ? acl.name.slice(0, -1) : acl.name),
            isPrefix ? ['--resource-pattern-type', 'prefixed'] : [],
          ]
    }>
    <p><b>${called(user.name)}</b>: ${acl.permission} ${aclText({ ...acl, permission: '' })}${acl.host !== '*' && ` from ${acl.host}`}</p><//>`;
}
