// What can be done, and what each action says before it is done.
import { ask, send } from './orders.js';
import { rolloutActions } from './rollout.js';
import { element, openSheet } from './view.js';

const NOT_NOW = 'Leave it empty to do it now.';

/** What concerns the cluster as a whole. */
export function clusterActions(cluster) {
  const actions = [];
  const standbys = cluster.members.filter(member => member.name !== cluster.leader);
  // a switchover needs both the DCS and the leader
  const reachable = cluster.current && cluster.writes_blocked?.cause !== 'primary_unreachable';
  if (cluster.leader && standbys.length && reachable) actions.push({ label: 'Switchover', open: () => switchover(cluster, standbys) });
  if (!cluster.leader && cluster.members.length) actions.push({ label: 'Failover', open: () => failover(cluster) });
  if (cluster.scheduled_switchover) actions.push({ label: 'Cancel the planned switchover', open: () => cancelSwitchover(cluster) });
  actions.push(cluster.pause ? { label: 'Resume', open: resume } : { label: 'Pause', open: pause });
  actions.push({ label: 'Settings', open: settings }, ...rolloutActions(cluster));
  return actions;
}

/** What concerns one member. */
export function memberActions(cluster, member) {
  const leads = member.name === cluster.leader;
  const actions = [
    { label: 'Reload', open: () => reload(cluster, member) },
    { label: 'Restart', open: () => restart(cluster, member, leads) },
  ];
  if (member.scheduled_restart) actions.push({ label: 'Cancel the planned restart', open: () => cancelRestart(cluster, member) });
  if (!leads) actions.push({ label: 'Reinitialize', open: () => reinitialize(cluster, member) });
  return actions;
}

function switchover(cluster, standbys) {
  const fit = standbys.filter(member => !member.may_not_lead);
  ask({
    title: `Hand over from ${cluster.leader}`,
    what: [
      `${cluster.leader} stops taking writes, the new leader gets the rest of its log and takes over. No commit is lost.`,
      `Clients of ${cluster.leader} are cut off. They can write to the new leader after a few seconds.`,
    ],
    fields: [
      choice('candidate', 'New leader', [
        ['', fit.length ? 'whoever is best' : 'nobody can take over now'],
        ...standbys.map(member => [member.name, member.may_not_lead ? `${member.name} – ${member.may_not_lead}` : member.name]),
      ]),
      field('at', `When? ${NOT_NOW}`, { type: 'datetime-local' }),
    ],
    label: 'Switch over',
    run: ({ candidate, at }) => send('POST', 'switchover', {
      leader: cluster.leader, ...(candidate && { candidate }), ...(at && { scheduled_at: new Date(at).toISOString() }),
    }),
  });
}

function failover(cluster) {
  ask({
    title: 'Make a member the leader',
    what: [
      'Nobody leads. The members choose a new leader by themselves as soon as one of them may lead.',
      'If you name one here, it leads even when it lacks some of what the last leader wrote. That is lost then.',
    ],
    fields: [choice('candidate', 'New leader', cluster.members.map(member =>
      [member.name, member.may_not_lead ? `${member.name} – ${member.may_not_lead}` : member.name]))],
    label: 'Fail over',
    danger: true,
    run: ({ candidate }) => send('POST', 'failover', { candidate }),
  });
}

function cancelSwitchover(cluster) {
  const { from, to } = cluster.scheduled_switchover;
  ask({
    title: 'Cancel the planned switchover',
    what: [`${from ?? cluster.leader} goes on leading${to ? `, ${to} goes on following` : ''}.`],
    label: 'Cancel the switchover',
    run: () => send('DELETE', 'switchover'),
  });
}

function pause() {
  ask({
    title: 'Pause the cluster',
    what: [
      'PostgreSQL goes on running on all members. The agents stop looking after it: nobody takes over when the leader fails, until you resume.',
      'This is for maintenance.',
    ],
    label: 'Pause',
    run: () => store({ pause: true }, 'The cluster is paused. Do not forget to resume.'),
  });
}

function resume() {
  ask({
    title: 'Resume',
    what: ['The agents look after PostgreSQL again. They start servers that are down, and a standby takes over when the leader fails.'],
    label: 'Resume',
    run: () => store({ pause: null }, 'The agents look after the cluster again.'),
  });
}

function reload(cluster, member) {
  ask({
    title: `Reload ${member.name}`,
    what: [`The agent of ${member.name} reads its configuration file again, and PostgreSQL takes over what can be changed while it runs. Clients notice nothing.`],
    label: 'Reload',
    run: () => tell(cluster, member, 'reload'),
  });
}

function restart(cluster, member, leads) {
  ask({
    title: `Restart PostgreSQL on ${member.name}`,
    what: [
      `All clients of ${member.name} are cut off until it is up again.`,
      leads ? 'It leads: nobody can write meanwhile. A switchover first is shorter for clients.' : `${cluster.leader ?? 'The leader'} goes on working.`,
    ],
    fields: [
      ...(member.pending_restart ? [] : [element('p', { className: 'muted' }, 'No setting waits for a restart.')]),
      field('at', `When? ${NOT_NOW}`, { type: 'datetime-local' }),
    ],
    label: 'Restart',
    danger: leads,
    run: ({ at }) => tell(cluster, member, 'restart', at ? { schedule: new Date(at).toISOString() } : {}),
  });
}

function cancelRestart(cluster, member) {
  ask({
    title: `Cancel the planned restart of ${member.name}`,
    what: ['PostgreSQL goes on running.'],
    label: 'Cancel the restart',
    run: () => member.name === cluster.member ? send('DELETE', 'restart') : tell(cluster, member, 'forget restart'),
  });
}

function reinitialize(cluster, member) {
  ask({
    title: `Copy ${member.name} anew`,
    what: [
      `All data of ${member.name} are deleted and copied again from another member. For a large database this takes hours.`,
      `Meanwhile ${member.name} can neither be read nor take over.`,
    ],
    label: 'Delete and copy anew',
    danger: true,
    run: () => tell(cluster, member, 'reinitialize'),
  });
}

/** The configuration as JSON, and what would change, line by line, before it is stored. */
async function settings() {
  const stored = await send('GET', 'config');
  if (!stored.ok) {
    openSheet('Settings of the cluster', [element('p', {}, stored.text)]);
    return;
  }
  const before = JSON.parse(stored.text);
  const text = element('textarea', { name: 'text', spellcheck: false, autocapitalize: 'off', value: JSON.stringify(before, null, 2) });
  const changes = element('ul', { className: 'changes', 'aria-live': 'polite' });
  const edited = () => {
    try {
      const after = JSON.parse(text.value);
      if (after === null || typeof after !== 'object' || Array.isArray(after)) throw new SyntaxError('it must be an object: { … }');
      return { after };
    } catch (error) {
      return { error: error.message };
    }
  };
  const show = form => {
    const { after, error } = edited();
    const lines = error ? [] : differences(before, after);
    changes.replaceChildren(...(error ? [element('li', {}, `This is no JSON: ${error}`)]
      : lines.length ? lines.map(changeItem) : [element('li', { className: 'muted' }, 'Nothing is changed yet.')]));
    // the button belongs to the form, but stands outside of it
    [...form.elements].find(control => control.matches('.do')).disabled = lines.length === 0;
  };
  const form = ask({
    title: 'Settings of the cluster',
    what: ['They count for all members, at once. A few wait for a restart of PostgreSQL; the members say so then.'],
    fields: [element('label', {}, 'Configuration', text), element('h3', {}, 'What changes'), changes],
    label: 'Store',
    run: async () => {
      const now = await send('GET', 'config');
      if (!now.ok) return now;
      if (now.text !== stored.text) return { ok: false, text: 'Somebody else has changed the settings meanwhile. Nothing was stored; open them again.' };
      return store(patch(before, edited().after), 'Stored.');
    },
  });
  text.addEventListener('input', () => show(form));
  show(form);
}

const isMap = value => value !== null && typeof value === 'object' && !Array.isArray(value);
const same = (one, other) => JSON.stringify(one) === JSON.stringify(other);

/** What has to be sent: a key with null is removed, and what nobody touched is left alone. */
function patch(before, after) {
  const changed = {};
  for (const key of Object.keys(before)) if (!(key in after)) changed[key] = null;
  for (const [key, value] of Object.entries(after)) {
    if (isMap(value) && isMap(before[key])) {
      const inner = patch(before[key], value);
      if (Object.keys(inner).length) changed[key] = inner;
    } else if (!same(value, before[key])) changed[key] = value;
  }
  return changed;
}

function differences(before, after, path = '') {
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap(key => {
    const [old, fresh] = [before[key], after[key]];
    if (isMap(old) && isMap(fresh)) return differences(old, fresh, `${path}${key}.`);
    return same(old, fresh) ? [] : [{ name: path + key, old, fresh }];
  });
}

function changeItem({ name, old, fresh }) {
  return element('li', {}, `${name}: `,
    old === undefined ? 'new' : element('del', {}, JSON.stringify(old)), ' → ',
    fresh === undefined || fresh === null ? 'removed' : element('ins', {}, JSON.stringify(fresh)));
}

function field(name, label, properties) {
  return element('label', {}, label, element('input', { name, ...properties }));
}

function choice(name, label, options) {
  return element('label', {}, label, element('select', { name }, ...options.map(([value, text]) => element('option', { value }, text))));
}

async function store(change, done) {
  const answer = await send('PATCH', 'config', change);
  return answer.ok ? { ok: true, text: [done, ...answer.warnings].join('\n') } : answer;
}

/** An order for one member; others are reached through the one that has sent this page. */
function tell(cluster, member, order, options = {}) {
  return member.name === cluster.member ? send('POST', order, options) : send('POST', 'console', { member: member.name, order, options });
}
