// Rates the cluster and its members: the status line, the tiles, and a status for each member. No DOM access.
import { bytes, clock, count, span, STATUS_WORDS } from './view.js';

const TONES = ['critical', 'warning', 'good', 'neutral'];
const LAGGING_SECONDS = 60;
/** The thresholds of the sample alert for disk space. */
const DISK = { critical: 0.05, filling: 0.25, fullInSeconds: 4 * 3600 };

const BLOCKED = {
  no_leader: 'No member holds the leader lease',
  dcs_unreachable: 'The leader lease cannot be renewed',
  primary_unreachable: 'The primary is unreachable',
  primary_stopped: 'PostgreSQL is down',
  not_promoted: 'Waiting for the promotion',
  disk_full: 'The disk is full',
  disk_hung: 'Disk writes hang',
  postmaster_hung: 'No new connections are accepted',
  sync_standby: 'Waiting for a synchronous standby',
  read_only: 'Transactions are read-only by default',
  write_hold: 'Write hold for a restore',
};

const FAULTS = { 'standby-unfit': 'Unfit', 'member-drained': 'Drained' };

const rated = (tone, text, ...details) => ({ tone, text, details: details.filter(Boolean) });
const byTone = (one, other) => TONES.indexOf(one.tone) - TONES.indexOf(other.tone);
const leaderOf = cluster => cluster.members.find(member => member.name === cluster.leader);
const leaderTitle = cluster => cluster.other_site ? 'Standby leader' : 'Primary';

export const isLeader = member => member.role === 'leader' || member.role === 'standby_leader';
export const isKnown = member => !['unreachable', 'unknown', 'missing'].includes(member.state);
export const isLeaderUnreachable = cluster => (leaderOf(cluster)?.state ?? 'unreachable') === 'unreachable';
/** Actions need the DCS, and must not be chosen from an outdated picture. */
export const isActionable = cluster => !cluster.staleSince && cluster.dcs.reachable;

/** The label says what the member is doing. How bad that is, the findings say where they name the member. */
export function memberStatus(cluster, member) {
  if (cluster.staleSince) return rated('neutral', 'Stale');
  const status = activity(cluster, member);
  const worst = cluster.troubles.find(({ subject }) => subject === member.name);
  if (!worst) return status;
  return rated(worst.severity, status.tone === 'good' ? FAULTS[worst.id] ?? STATUS_WORDS[worst.severity] : status.text);
}

function activity(cluster, member) {
  const { state } = member;
  if (state === 'unreachable') return rated('critical', 'Unreachable');
  if (state === 'missing') return rated('critical', 'Missing');
  if (!state || state === 'unknown') return rated('neutral', 'Unknown');
  if (/stopped|crashed|failed/.test(state)) return rated('warning', 'Down');
  if (state === 'creating replica') return rated('warning', 'Cloning');
  if (!['running', 'streaming', 'in archive recovery'].includes(state)) return rated('warning', 'Not ready');
  if (member.stuck) return rated('warning', 'Stuck');
  if (isLeader(member)) {
    if (cluster.split_brain) return rated('critical', 'Split brain');
    if (cluster.taking_over) return rated('warning', 'Promoting');
    if (cluster.writes_blocked) return rated('critical', 'Blocked');
  }
  if (state === 'running' && member.role !== 'leader') return rated('warning', 'No stream');
  return isLagging(cluster, member) ? rated('warning', 'Lagging') : rated('good', 'Healthy');
}

/** Members publish their LSNs at different times, so on a busy cluster the bytes alone prove nothing. */
const isLagging = (cluster, member) => member.replay_lag > cluster.lag_limit
  && (member.seconds_behind ?? Infinity) >= (member.may_not_lead ? 2 * cluster.loop_wait : LAGGING_SECONDS);

export function tiles(cluster, now) {
  return [
    { title: leaderTitle(cluster), ...primary(cluster, now) },
    { title: 'Writes', ...writes(cluster) },
    { title: 'Replication', ...replication(cluster) },
    { title: 'DCS', ...dcs(cluster, now) },
    { title: 'Backups', ...backups(cluster, now) },
    { title: 'Disk', ...disk(cluster) },
  ].map(tile => cluster.staleSince ? { title: tile.title, ...rated('neutral', 'Unknown', `Last known: ${tile.text}`) } : tile);
}

function primary(cluster, now) {
  const { leader, last_leader: last, leader_since: since } = cluster;
  if (cluster.split_brain) return rated('critical', cluster.split_brain.join(', '), 'More than one primary');
  if (!leader) return rated('critical', cluster.dcs.reachable ? 'None' : 'None found', last && `Last leader: ${last}`);
  if (isLeaderUnreachable(cluster)) return rated('critical', leader, 'Unreachable');
  const member = leaderOf(cluster);
  const { tone, text } = memberStatus(cluster, member);
  return rated(tone, leader, tone === 'good' ? since && `Promoted ${span((now - Date.parse(since)) / 1000)} ago` : text,
    member.timeline && `Timeline ${member.timeline}`);
}

function writes(cluster) {
  const blocked = cluster.writes_blocked;
  if (cluster.split_brain) return rated('critical', 'Unsafe', 'Commits may be lost');
  if (blocked) return rated('critical', 'Blocked', BLOCKED[blocked.cause] ?? blocked.detail);
  if (cluster.other_site) return rated('neutral', 'Read-only', 'Standby cluster');
  if (leaderOf(cluster)?.state !== 'running') return rated('warning', 'Unknown', 'No primary is confirmed');
  if (cluster.failsafe) return rated('warning', 'Accepted', 'Failsafe mode is active');
  if (!cluster.dcs.reachable) return rated('warning', 'Accepted', 'The leader lease is not confirmed');
  return rated('good', 'Accepted', `Automatic failover is ${cluster.pause ? 'paused' : 'on'}`,
    `Survives the loss of ${count(cluster.tolerated_losses, 'host')}`);
}

function replication(cluster) {
  const standbys = [...cluster.members.filter(member => !isLeader(member)), ...cluster.missing];
  if (!standbys.length) return rated('warning', 'No standby');
  const streaming = standbys.filter(member => member.state === 'streaming' && !member.stuck);
  const lags = standbys.map(member => member.replay_lag).filter(Number.isFinite);
  // A standby reports "streaming" from a lost host until wal_receiver_timeout.
  if (streaming.length && isLeaderUnreachable(cluster)) return rated('warning', 'Unknown', 'No leader is reachable');
  const healthy = standbys.every(member => /streaming|archive/.test(member.state) && !member.stuck && !isLagging(cluster, member));
  return rated(healthy ? 'good' : 'warning', `${streaming.length}/${standbys.length} streaming`,
    !cluster.synchronous ? 'Asynchronous' : cluster.synchronous === 'quorum' ? 'Quorum commit' : 'Synchronous mode',
    lags.length && (Math.max(...lags) ? `Lag up to ${bytes(Math.max(...lags))}` : 'No lag'));
}

function dcs({ dcs: { reachable, voters, tolerated_failures: tolerated }, seen, loop_wait: loopWait }, now) {
  const age = now / 1000 - seen;
  const details = voters?.map(({ address, up }) => `${address} ${up ? 'up' : 'down'}`) ?? [seen && `Last read ${span(age)} ago`];
  if (tolerated < 0) return rated('critical', 'Quorum lost', ...details);
  if (!reachable) return rated('critical', 'Unreachable', ...details);
  // The agent trusts its last read for a whole ttl. Two missed HA cycles are worth showing earlier.
  if (age > Math.max(10, 2 * loopWait + 3)) return rated('warning', 'Read overdue', ...details);
  if (!voters) return rated('good', 'Reachable', ...details);
  const up = voters.filter(voter => voter.up).length;
  return rated(up === voters.length ? 'good' : 'warning', `${up}/${voters.length} voters up`, ...details);
}

function backups({ backups: state, dcs: { reachable } }, now) {
  if (!reachable) return rated('neutral', 'Unknown', 'Needs the DCS');
  if (!state) return rated('neutral', 'Not managed', 'No backup section is configured');
  const { newest, earliest, problems } = state;
  return rated(problems.length || !newest ? 'warning' : 'good', newest ? `${span((now - Date.parse(newest)) / 1000)} ago` : 'None known',
    ...(problems.length ? problems : ['Last base backup', earliest && `PITR from ${clock(earliest, now)}`]));
}

/** The worst volume of the members that report theirs. */
function disk({ members }) {
  const volumes = members.flatMap(member => Object.entries(member.volumes ?? {})
    .filter(([, space]) => space.size_bytes > 0)
    .map(([name, space]) => volume(`${member.name}, ${name} volume`, space)));
  return volumes.sort((one, other) => byTone(one, other) || one.free - other.free)[0] ?? rated('neutral', 'Unknown', 'No member reports its volumes');
}

function volume(name, space) {
  const free = space.free_bytes / space.size_bytes;
  const fewInodes = space.free_inodes / space.inodes < DISK.critical;
  const filling = free < DISK.filling && space.full_in_seconds < DISK.fullInSeconds;
  return {
    free,
    ...rated(free < DISK.critical || fewInodes ? 'critical' : filling ? 'warning' : 'good', `${Math.round(100 - free * 100)}% used`,
      name, `${bytes(space.free_bytes)} free`, filling && `Full in ${span(space.full_in_seconds)}`, fewInodes && `${count(space.free_inodes, 'inode')} free`),
  };
}

/** As bad as the worst problem or tile. */
export function statusLine(cluster, now) {
  if (cluster.staleSince) {
    return {
      tone: 'critical',
      word: 'Stale',
      title: `No connection to ${cluster.member}`,
      detail: `This page shows the state at ${clock(cluster.staleSince, now)}. Actions are disabled.`,
    };
  }
  const alarms = tiles(cluster, now).filter(({ tone }) => tone === 'critical' || tone === 'warning');
  const tone = [...alarms, ...cluster.troubles.map(({ severity }) => ({ tone: severity }))].sort(byTone)[0]?.tone ?? 'good';
  const detail = [
    cluster.troubles.length && `${count(cluster.troubles.length, 'problem')}.`,
    cluster.pause && 'The cluster is paused.',
    cluster.rollout?.state === 'running' && 'A rolling restart is in progress.',
    !cluster.dcs.reachable ? 'The DCS is unavailable, so actions are disabled.' : alarms.length && `Check: ${alarms.map(tile => tile.title).join(', ')}.`,
  ].filter(Boolean).join(' ');
  return { tone, word: STATUS_WORDS[tone], title: headline(cluster), detail: detail || 'No problems detected.' };
}

function headline(cluster) {
  const { leader, writes_blocked: blocked } = cluster;
  const role = leaderTitle(cluster).toLowerCase();
  if (cluster.split_brain) return 'Possible split brain';
  if (!leader && cluster.dcs.reachable) return 'No leader';
  if (!leader) return cluster.members.some(member => member.state === 'unknown') ? `The ${role} is unknown` : `No ${role} is reachable`;
  if (isLeaderUnreachable(cluster)) return `The ${role} ${leader} is unreachable`;
  if (blocked && blocked.cause !== 'not_promoted') return `Writes to ${leader} are blocked`;
  return cluster.taking_over ? `${leader} is being promoted` : `${leader} is the ${role}`;
}
