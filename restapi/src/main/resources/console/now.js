// The cluster as it is now: what is wrong, who leads, who follows whom, what is under way.
import { clusterActions, memberActions } from './actions.js';
import { showRollout } from './rollout.js';
import { byId, bytes, clock, consoleAt, element, fill, openSheet, say, span } from './view.js';

const ROLES = {
  leader: 'Leader', standby_leader: 'Standby Leader', sync_standby: 'Sync Standby', quorum_standby: 'Quorum Standby', replica: 'Replica',
};
const WELL = ['running', 'streaming', 'in archive recovery'];
const SEVERITIES = { critical: 'Critical', warning: 'Warning' };

/** Buttons outlive the news that they were made for. */
let latest;

export function showNow(cluster, now) {
  latest = cluster;
  say(byId('scope'), cluster.scope);
  document.title = `${cluster.troubles.length ? `(${cluster.troubles.length}) ` : ''}${cluster.scope} – Regent`;
  fill(byId('troubles'), cluster.troubles.length ? cluster.troubles.map(trouble => withTime(trouble, now)) : [{ text: 'No problem is known.' }], trouble => trouble.text, troubleItem);
  say(byId('leader'), headline(cluster));
  showSince(cluster, now);
  fill(byId('notes'), notes(cluster, now), note => note, note => element('li', {}, note));
  fill(byId('actions'), clusterActions(cluster), action => action.label, ({ label }) => {
    const button = element('button', { type: 'button' }, label);
    button.addEventListener('click', () => clusterActions(latest).find(action => action.label === label)?.open());
    return button;
  });
  const works = cluster.members.filter(member => member.progress?.work);
  byId('progress-section').hidden = !showRollout(cluster, now) && works.length === 0;
  fill(byId('progress'), works.map(({ name, progress }) => ({ name, progress })), work => work.name, workItem);
  fill(byId('members'), tree(cluster), member => member.name, memberRow);
  byId('now').hidden = false;
}

/** A member is said to lead only while the DCS confirms that and clients can write to it. */
function headline({ leader, taking_over: promoting, writes_blocked: blocked, current, failsafe }) {
  if (!leader) return 'Nobody leads';
  if (blocked?.cause === 'primary_unreachable') return `${leader} is unreachable`;
  if (blocked && blocked.cause !== 'not_promoted') return `Writes to ${leader} are blocked`;
  if (!current && !failsafe) return `Leader unknown, last seen: ${leader}`;
  return `${leader} ${promoting ? 'is taking over' : 'leads'}`;
}

export function showSince(cluster, now) {
  const since = cluster.leader && !cluster.taking_over && !cluster.writes_blocked && (cluster.current || cluster.failsafe) && cluster.leader_since;
  say(byId('since'), since ? `since ${clock(since, now)}, for ${span((now - Date.parse(since)) / 1000)}` : '');
}

const withTime = ({ since, ...trouble }, now) => ({ ...trouble, text: since ? `${trouble.text} Last seen at ${clock(since, now)}.` : trouble.text });

function troubleItem({ severity, text, details = [], next, command }) {
  if (!severity) return element('li', { className: 'good' }, text);
  return element('li', { className: `trouble ${severity}` },
    element('b', {}, SEVERITIES[severity]), ' ', text,
    details.length ? element('ul', {}, ...details.map(detail => element('li', {}, detail))) : null,
    element('p', { className: 'next' }, `Next: ${next} `, command ? element('code', {}, command) : null));
}

/** Modes and plans, each a sentence. */
function notes(cluster, now) {
  const notes = [];
  if (cluster.failsafe) notes.push('Failsafe mode: the primary goes on without the store, because all members agree.');
  if (cluster.synchronous) notes.push('Synchronous replication: commits wait for a standby, so a failover loses none of them.');
  const planned = cluster.scheduled_switchover;
  if (planned) {
    notes.push(`Planned: switchover${planned.from ? ` from ${planned.from}` : ''}${planned.to ? ` to ${planned.to}` : ''} at ${clock(planned.at, now)}`);
  }
  for (const { name, scheduled_restart: restart } of cluster.members) {
    if (restart?.schedule) notes.push(`Planned: restart of ${name} at ${clock(restart.schedule, now)}`);
  }
  const waiting = cluster.members.filter(member => member.pending_restart).map(member => member.name);
  if (waiting.length) notes.push(`Settings wait for a restart of ${waiting.join(', ')}.`);
  return notes;
}

function workItem({ name, progress }) {
  const { work, source, phase, bytes: done, total_bytes: total, bytes_per_second: rate } = progress;
  const parts = [];
  if (done !== undefined) parts.push(total ? `${bytes(done)} of ${bytes(total)} (${Math.min(100, Math.floor(done * 100 / total))} %)` : bytes(done));
  if (rate > 0) parts.push(`${bytes(rate)}/s`);
  if (rate > 0 && total > done) parts.push(`about ${span((total - done) / rate)} left`);
  const title = `${name}: ${work}${source ? ` from ${source}` : ''}${phase ? `, ${phase}` : ''}`;
  const bar = element('progress', { 'aria-label': title });
  if (total) {
    bar.max = total;
    bar.value = Math.min(done, total);
  }
  return element('li', {}, element('strong', {}, title), bar, element('span', { className: 'muted' }, parts.join(', ')));
}

/** The members, each below the one that it follows; those that follow each other in a circle stand at the end. */
function tree(cluster) {
  const rows = [];
  const placed = new Set();
  const members = [...cluster.members].sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }));
  const top = cluster.other_site ? 1 : 0;
  if (cluster.other_site) rows.push({ name: `Other cluster: ${cluster.other_site}`, depth: 0, site: true });
  const place = (member, depth) => {
    if (placed.has(member.name)) return;
    placed.add(member.name);
    rows.push({ ...member, depth });
    members.filter(below => below.follows === member.name).forEach(below => place(below, depth + 1));
  };
  members.filter(member => member.name === cluster.leader).forEach(member => place(member, top));
  members.filter(member => !member.follows).forEach(member => place(member, 0));
  members.forEach(member => place(member, 0));
  return rows;
}

function memberRow(member) {
  if (member.site) {
    const row = element('div', { className: 'root' }, element('span', { className: 'name muted' }, member.name));
    row.setAttribute('role', 'row');
    row.firstChild.setAttribute('role', 'cell');
    return row;
  }
  const leads = member.role === 'leader' || member.role === 'standby_leader';
  const state = member.stuck && member.state !== 'stopped' ? 'stuck' : member.state || 'unknown';
  const name = element('button', { className: 'link', type: 'button' }, member.name);
  name.addEventListener('click', () => showMember(member));
  const cells = [
    element('span', { className: `name${leads ? ' leads' : ''}` }, name),
    element('span', { className: `role${leads ? ' leads' : ''}` }, ROLES[member.role] ?? member.role),
    element('span', { className: `state${WELL.includes(state) ? '' : leads ? ' bad critical' : ' bad'}` }, state),
    element('span', { className: 'number', 'data-label': 'timeline' }, String(member.timeline ?? '')),
    lagCell('receive lag', leads ? undefined : member.receive_lag),
    lagCell('replay lag', leads ? undefined : member.replay_lag, member.seconds_behind),
    element('span', { className: 'host muted' }, address(member)),
  ];
  cells.forEach(cell => cell.setAttribute('role', 'cell'));
  const row = element('div', { className: member.depth ? '' : 'root' }, ...cells);
  row.setAttribute('role', 'row');
  row.style.setProperty('--depth', member.depth);
  return row;
}

function lagCell(what, lag, seconds) {
  const text = lag === undefined ? '' : lag === 'unknown' ? 'unknown' : lag === 0 ? '0' : seconds ? `${bytes(lag)}, ${span(seconds)}` : bytes(lag);
  return element('span', { className: 'number', 'data-label': what }, text);
}

const address = ({ host, port }) => host ? `${host.includes(':') ? `[${host}]` : host}:${port}` : '';

/** All that is known of a member. */
function showMember(member) {
  const facts = [
    ['Role', ROLES[member.role] ?? member.role],
    ['State', member.state],
    ['Follows', member.follows],
    ['Problem', [member.stuck && `is stuck: ${member.stuck}`, member.problem].filter(Boolean).join('\n')],
    ['May not lead', member.may_not_lead],
    ['Address', address(member)],
    ['Timeline', member.timeline],
    ['Received', position(member.receive_lsn, member.receive_lag)],
    ['Replayed', position(member.replay_lsn, member.replay_lag)],
    ['Wait for a restart', Object.entries(member.pending_restart_reason ?? {})
      .map(([name, change]) => `${name}: ${change.old_value} → ${change.new_value}`).join('\n')],
    ['Tags', Object.entries(member.tags ?? {}).map(([name, value]) => `${name}: ${value}`).join('\n')],
    ['Agent', member.regent ? `Regent ${member.regent}` : member.version && `Patroni ${member.version}`],
  ].filter(([, value]) => value !== undefined && value !== '' && value !== null);
  const list = element('dl', {}, ...facts.flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, String(value))]));
  const buttons = memberActions(latest, member).map(({ label, open }) => {
    const button = element('button', { type: 'button' }, label);
    button.addEventListener('click', open);
    return button;
  });
  openSheet(member.name, [list, ...consoleOf(member)], buttons);
}

const position = (lsn, lag) => lsn && lsn !== 'unknown' ? `${lsn}${lag > 0 ? `, ${bytes(lag)} behind the leader` : ''}` : undefined;

/** Where to go on when this member does not answer any more; nothing for members without a console. */
export function consoleOf(member) {
  const href = member.regent && consoleAt(member.api_url);
  return href ? [element('a', { className: 'console', href, rel: 'noreferrer' }, `Console of ${member.name}`)] : [];
}
