// The status page. Whatever comes from the member becomes a text node, never markup.
// Protobuf's JSON has 64-bit numbers as strings, so ids are compared as strings.

const POLL_MS = 1000;
const PLOT_MS = 120_000;

function el(tag, attributes, ...children) {
  const node = tag === 'svg' || tag === 'path' ?
    document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

const quiet = (text) => el('p', {class: 'quiet'}, text);
const count = (n, noun) => `${Number(n).toLocaleString('en')} ${noun}${Number(n) === 1 ? '' : 's'}`;
const seconds = (ms) => `${Math.ceil(ms / 1000)}\xa0s`;
const clock = (ms) => new Date(ms).toLocaleTimeString('en-GB');

// Leaves what has not changed in place, so that a selection or the focus survives.
function show(id, ...nodes) {
  const box = document.getElementById(id);
  const old = box.childNodes;
  if (old.length !== nodes.length || nodes.some((node, i) => !node.isEqualNode(old[i]))) {
    box.replaceChildren(...nodes);
  }
}

// Returns the JSON, or an object with the key `error`.
async function get(url) {
  try {
    const response = await fetch(url, {signal: AbortSignal.timeout(3000)});
    const isJson = response.headers.get('Content-Type') === 'application/json';
    return isJson ? await response.json() : {error: (await response.text()).trim()};
  } catch {
    return {error: 'the member does not answer'};
  }
}

const getZnode = (path, rest = {}) => get(`api/znode?${new URLSearchParams({...rest, path})}`);

// ---- The ensemble

const isInContact = (member, limits) => Number(member.last_heard_ms) <= Number(limits.contact_ms);
const isLearner = (member) => !member.voter && !member.outgoing_voter;

// During a change, both the old and the new voters need a majority.
function failuresToSpare({members, limits, joint}) {
  return Math.min(...(joint ? ['voter', 'outgoing_voter'] : ['voter']).map((side) => {
    const voters = members.filter((member) => member[side]);
    const inContact = voters.filter((member) => isInContact(member, limits));
    return inContact.length - Math.floor(voters.length / 2) - 1;
  }));
}

function showVerdict(level, headline, detail) {
  show('verdict', el('strong', {class: level}, headline), el('p', {}, detail));
  document.title = `${headline} · Quorate`;
}

function verdictOf({status, membership, peers}) {
  if (status.stopped) return ['bad', 'This member has stopped', status.stopped.message];
  if (status.unsafe) return ['bad', 'Unsafe static membership', 'The membership rules are off.'];
  if (status.waits_for) return ['warn', 'This member has no ensemble yet', status.waits_for];
  if (!membership.from_leader && status.serving) {
    return ['warn', `Quorum, led by member ${status.leader_id}`,
      'The leader has not told this page how the other members are doing.'];
  }
  if (!membership.from_leader) {
    const voters = membership.members.filter((member) => member.voter);
    const reached = voters.filter((member) => !peers[member.id]?.error);
    return ['bad', 'This member is cut off',
      `It has no leader, and reaches ${reached.length} of ${count(voters.length, 'voter')}. ` +
      'Either there is no quorum, or the others have one without it.'];
  }
  const spare = failuresToSpare(membership);
  const detail = `Member ${membership.leader_id} leads in epoch ${status.epoch}. ` +
    `Configuration ${membership.configuration}.`;
  if (spare < 0) return ['bad', 'The leader is losing its quorum', detail];
  if (!status.serving) {
    return ['warn', 'Quorum, but this member does not serve', `${detail} ${status.impairment}`];
  }
  const percent = Math.floor(100 * membership.tree_bytes / membership.max_tree_bytes);
  if (Number(membership.max_tree_bytes) && percent >= 80) {
    return [percent >= 99 ? 'bad' : 'warn', `Quorum, but the tree takes ${percent}\xa0% of its limit`,
      'Writes that would exceed it are refused. Find what has grown with quorate du and delete it, ' +
      `or give the voters more memory. The quorum survives ${count(spare, 'more failure')}.`];
  }
  return spare === 0 ? ['warn', 'Quorum, with no failure to spare', detail] :
    ['good', `Quorum, survives ${count(spare, 'more failure')}`, detail];
}

function roleOf(member, membership) {
  if (member.id === membership.leader_id) return 'leader';
  if (isLearner(member)) return 'learner';
  if (!member.voter) return 'leaving';
  if (membership.joint && !member.outgoing_voter) return 'new voter';
  return membership.leader_id === '0' ? 'voter' : 'follower';
}

const zxid = (text) => `${BigInt(text) >> 32n}:${BigInt(text) & 0xffffffffn}`;

// Without the leader's view, `peer` is what the member says about itself.
function stateOf(member, limits, peer) {
  if (!member.known && peer.error) return ['bad', 'not reachable from here'];
  if (!member.known && peer.status) {
    return [peer.status.serving ? 'good' : 'warn',
      `${peer.status.stopped ? 'stopped' : 'running'}, log ends at ${zxid(peer.status.last_zxid)}`];
  }
  if (!member.known) return ['quiet', 'unknown'];
  if (member.last_heard_ms === undefined) return ['bad', 'silent'];
  if (!isInContact(member, limits)) return ['bad', `silent for ${seconds(member.last_heard_ms)}`];
  if (member.seasoned_in_ms) return ['warn', `seasoned in ${seconds(member.seasoned_in_ms)}`];
  return ['good', 'in contact'];
}

// A page on another machine's loopback address cannot be linked.
function linkToPage(member, address = '', text = member.id) {
  const split = (text) => text.match(/^([\w.-]+|\[[\da-f:.]+]):(\d+)$/i)?.slice(1) ?? [];
  const isLoopback = (host) => /^(127\.|localhost$|\[::1])/.test(host);
  const [machine] = split(member.address);
  const [host, port] = split(address);
  if (!host || isLoopback(host) && !isLoopback(machine)) return text;
  const isAny = host === '0.0.0.0' || host === '[::]';
  return el('a', {href: `//${isAny ? machine : host}:${port}/`}, text);
}

// From 2^40 bytes on, the numbers are stand-ins (coord/base/unknown_lag.h).
const lagOf = (member) => Number(member.lag_bytes) >= 2 ** 40 ? 'unknown' : member.lag_records;

function showMembers({status, membership, peers}) {
  const head = ['Member', 'Address', 'Role', 'State', 'Lag (txns)',
    'Slowest fsync'];
  const rows = membership.members.map((member) => {
    const isSelf = member.id === status.member_id;
    const peer = isSelf ? {status} : peers[member.id] ?? {};
    const [level, state] = stateOf(member, membership.limits, peer);
    const role = roleOf(member, membership);
    return el('tr', {},
      el('td', {}, isSelf ? `${member.id} (this)` : linkToPage(member, peer.status?.metrics_address)),
      el('td', {}, member.address),
      el('td', {}, el(role === 'leader' ? 'strong' : 'span', {}, role)),
      el('td', {class: level, title: peer.error ?? ''}, state),
      el('td', {}, member.known ? lagOf(member) : '–'),
      el('td', {}, member.known ? `${member.fsync_ms}\xa0ms` : '–'));
  });
  show('members', el('table', {}, el('tr', {}, ...head.map((name) => el('th', {}, name))), ...rows));
}

// A member without an ensemble has nothing to show in most sections.
function showSections({status, events}) {
  const founders = status.founders ? status.founders.split(',') : [];
  show('founders', el('ul', {}, ...founders.map((founder) =>
    el('li', {}, `Member ${founder.replace('=', ' at ')}`))));
  for (const section of document.querySelectorAll('main > section')) {
    if (section.querySelector('#founders')) section.hidden = founders.length === 0;
    else if (section.querySelector('#events')) section.hidden = Boolean(status.waits_for) && events.length === 0;
    else section.hidden = Boolean(status.waits_for);
  }
}

// The lines of /zookeeper/config end in ";HOST:PORT".
async function showConnectString() {
  const config = await getZnode('/zookeeper/config');
  const ports = config.error ? [] : [...dataOf(config).matchAll(/:participant;(\S+)/g)];
  show('connect', ...ports.length === 0 ? [] : [el('p', {},
    el('span', {class: 'quiet'}, 'ZooKeeper connect string: '),
    el('code', {}, ports.map((match) => match[1]).join(',')))]);
}

// ---- Newcomers

const STEPS = ['admitted', 'caught up', 'stable', 'its turn'];

function stepsDone(learner, limits) {
  if (!learner.promotion_refusal || Number(learner.can_replace)) return 4;
  if (learner.proven_for_ms === undefined) return 1;
  return Number(learner.proven_for_ms) < Number(limits.stabilisation_ms) ? 2 : 3;
}

function whatHolds(learner, limits) {
  if (!learner.known) return [quiet('Only the leader knows what holds it back.')];
  if (Number(learner.can_replace)) {
    return [el('strong', {class: 'good'}, `Ready to replace member ${learner.can_replace}, which is silent`),
      quiet(`If it is gone for good: quorate member replace ${learner.can_replace} --by ${learner.id}`)];
  }
  const refusal = learner.promotion_refusal;
  if (!refusal) {
    return [el('strong', {class: 'good'}, 'Ready for a vote'), quiet(limits.auto_promote ?
      'The leader promotes it automatically.' : `quorate member promote ${learner.id}`)];
  }
  const wait = refusal.retry_after_ms ? `${seconds(refusal.retry_after_ms)} to go` : 'waiting';
  return [el('strong', {class: 'warn'}, `Rule ${refusal.rule}, ${refusal.rule_name}: ${wait}`),
    quiet(refusal.message.replace(/^rule \d+ \(.*?\): /, ''))];
}

function showNewcomers({members, limits}) {
  const rows = members.filter(isLearner).map((learner) => {
    const done = learner.known ? stepsDone(learner, limits) : 1;
    const steps = STEPS.map((name, i) =>
      el('li', {class: i < done ? 'done' : i === done ? 'now' : ''}, name));
    return el('div', {class: 'newcomer'}, el('strong', {}, `Member ${learner.id}`),
      el('ol', {class: 'steps'}, ...steps), el('div', {}, ...whatHolds(learner, limits)));
  });
  show('newcomers', ...rows.length ? rows : [quiet('No learner is waiting for a vote.')]);
}

// ---- Plots and events

const perSecond = (key) => (a, b) => (b[key] - a[key]) * 1000 / (b.time_ms - a.time_ms);
const meanMs = (key) => (a, b) => (b[key].sum_us - a[key].sum_us) / (b[key].count - a[key].count) / 1000;
const PLOTS = [
  ['Transactions', '/s', perSecond('txns')],
  ['Reads here', '/s', perSecond('reads')],
  ['Mean fsync here', ' ms', meanMs('fsync')],
  ['Mean commit here', ' ms', meanMs('commit')],
];
let samples = [];

function plot([name, unit, measure]) {
  const now = samples.at(-1).time_ms;
  // An interval without any operation has no mean, and leaves a gap.
  const values = samples.slice(1).map((sample, i) => measure(samples[i], sample));
  const peak = Math.max(0, ...values.filter(Number.isFinite));
  const line = values.map((value, i) => {
    if (!Number.isFinite(value)) return '';
    const point = `${100 - 100 * (now - samples[i + 1].time_ms) / PLOT_MS} ${1 - value / (peak || 1)}`;
    return Number.isFinite(values[i - 1]) ? `L${point}` : `M${point}h0`;
  });
  const format = (value) => Number.isFinite(value) ?
    value.toLocaleString('en', {maximumSignificantDigits: 3}) + unit : '–';
  return el('figure', {}, quiet(name), el('strong', {}, format(values.at(-1))),
    el('svg', {viewBox: '0 0 100 1', preserveAspectRatio: 'none'}, el('path', {d: line.join('')})),
    quiet(`peak ${format(peak)}`));
}

function showPlots(counters) {
  // A member that has restarted counts from zero.
  const isEarlier = (old) => old.time_ms < counters.time_ms && old.txns <= counters.txns &&
    old.reads <= counters.reads && old.fsync.count <= counters.fsync.count;
  if (!samples.every(isEarlier)) samples = [];
  samples = [...samples.filter((old) => counters.time_ms - old.time_ms <= PLOT_MS), counters];
  show('plots', ...PLOTS.map(plot));
}

function showEvents({status, membership, peers, events}) {
  const leader = membership.members.find(({id}) => id === membership.leader_id && id !== status.member_id);
  const pointer = leader && el('p', {class: 'quiet'}, 'Refused membership changes are listed on the page of the leader, ',
    linkToPage(leader, peers[leader.id]?.status?.metrics_address, `member ${leader.id}`), '.');
  show('events', ...leader ? [pointer] : [], el('ul', {}, ...events.map((event) => el('li', {},
    el('time', {class: 'quiet'}, clock(event.time_ms)),
    el('span', {class: event.kind}, event.text + (event.count > 1 ? ` (${event.count} times)` : ''))))));
}

// ---- Znodes

// Bytes that are not text appear in hexadecimal.
function dataOf(znode) {
  const bytes = Uint8Array.from(atob(znode.data_base64), (c) => c.charCodeAt(0));
  const isCut = bytes.length < znode.data_bytes;
  let text;
  try {
    text = new TextDecoder('utf-8', {fatal: true}).decode(bytes, {stream: isCut});
  } catch {
    text = undefined;
  }
  if (text === undefined || /[\0-\x08\x0e-\x1f]/.test(text)) {
    text = [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
  }
  return isCut ? `${text} …` : text;
}

const link = (text, place) => el('a', {href: `#${new URLSearchParams(place)}`}, text);

const placeInUrl = () => ({path: '/', filter: '', ...Object.fromEntries(new URLSearchParams(location.hash.slice(1)))});

function factsOf(znode) {
  const time = (ms) => ms ? new Date(ms).toISOString() : '–';
  const letters = (bits) => [...'cdrwa'].filter((_, i) => bits & [4, 8, 1, 2, 16][i]).join('');
  return Object.entries({
    Kind: znode.kind + (znode.ttl_ms ? `, ${seconds(znode.ttl_ms)}` : ''),
    Owner: znode.owner && `session ${znode.owner}`,
    Created: time(znode.ctime_ms),
    Modified: `${time(znode.mtime_ms)}, version ${znode.version}`,
    ACL: znode.acl.map((entry) => `${entry.scheme}:${entry.id}:${letters(entry.permissions)}`).join(', '),
    Data: count(znode.data_bytes, 'byte'),
    Subtree: `${count(znode.subtree_znodes, 'znode')}, ${count(znode.subtree_bytes, 'byte')}`,
  }).flatMap(([name, text]) => text ? [el('dt', {}, name), el('dd', {}, text)] : []);
}

async function showZnodes() {
  const hash = location.hash;
  const place = placeInUrl();
  const znode = await getZnode(place.path, place);
  if (hash !== location.hash) return;
  const names = place.path.split('/').filter(Boolean);
  show('trail', el('p', {}, link('root', {path: '/'}), ...names.flatMap((name, i) =>
    [' / ', link(name, {path: `/${names.slice(0, i + 1).join('/')}`})])));
  if (znode.error) {
    show('children');
    return show('znode', quiet(`Not shown: ${znode.error}.`));
  }
  show('znode', el('dl', {}, ...factsOf(znode)), ...znode.data_bytes ? [el('pre', {}, dataOf(znode))] : []);
  const children = znode.children.map((name) => link(name, {path: `/${[...names, name].join('/')}`}));
  if (znode.more) children.push(link('more …', {...place, after: znode.after}));
  show('children', quiet(`Children: ${znode.children.length} of ${znode.child_count.toLocaleString('en')}`),
    el('ul', {}, ...children.map((child) => el('li', {}, child))));
}

const form = document.getElementById('place');

function fillForm() {
  for (const name of ['path', 'filter']) form.elements[name].value = placeInUrl()[name];
}

// The brokers' own znodes; broker/BROKER.md describes them.
async function showBrokers() {
  const read = async (path) => {
    try {
      return JSON.parse(dataOf(await getZnode(path))) ?? {};
    } catch {
      return {};
    }
  };
  const ids = (await getZnode('/broker/ids')).children ?? [];
  if (ids.length === 0) return show('brokers', quiet('No broker is registered.'));
  const controller = await read('/broker/controller');
  const rows = await Promise.all(ids.map(async (id) => el('li', {},
    `Broker ${id} at ${(await read(`/broker/ids/${id}`)).address ?? 'an unknown address'} `,
    el('strong', {}, `${controller.broker}` === id ? `controller, epoch ${controller.epoch}` : ''))));
  show('brokers', el('ul', {}, ...rows),
    ...'broker' in controller ? [] : [el('p', {class: 'bad'}, 'There is no controller.')]);
}

// ---- Polling

let answeredAt;

async function refresh() {
  const answer = await get('api/status');
  document.body.classList.toggle('stale', Boolean(answer.error));
  if (answer.error) {
    return showVerdict('bad', 'No answer from this member', `The last request failed: ${answer.error}.` +
      (answeredAt ? ` Everything below is from ${clock(answeredAt)}.` : ''));
  }
  answeredAt = Date.now();
  const {status, membership} = answer;
  show('self', document.createTextNode(`member ${status.member_id} at ${status.address} · ` +
    `${count(status.znodes, 'znode')} · ${count(status.sessions, 'session')}`));
  showVerdict(...verdictOf(answer));
  showSections(answer);
  showMembers(answer);
  showNewcomers(membership);
  showPlots(answer.counters);
  showEvents(answer);
  await Promise.all([showConnectString(), showBrokers(), showZnodes()]);
}

async function poll() {
  try {
    await refresh();
  } finally {
    setTimeout(poll, POLL_MS);
  }
}

form.addEventListener('submit', (event) => {
  event.preventDefault();
  const path = `/${form.elements.path.value.split('/').filter(Boolean).join('/')}`;
  location.hash = new URLSearchParams({path, filter: form.elements.filter.value});
});
addEventListener('hashchange', fillForm);
addEventListener('hashchange', showZnodes);
fillForm();
poll();
