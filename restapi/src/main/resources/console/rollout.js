// A roll-out: its plan before it begins, and how far it is.
import { ask, send } from './orders.js';
import { byId, clock, element, fill, openSheet, say, span } from './view.js';

const STATES = { done: 'done', running: 'under way', waiting: 'waits', stopped: 'failed', left: 'was left half way' };
/** For so long one that is over stays on the page. */
const TOLD = 3600 * 1000;

const request = (name, more) => send('POST', 'operation', { operation: 'rollout', order: name, ...more });

async function order(name, success, more) {
  const answer = await request(name, more);
  return answer.ok ? { ...answer, text: success } : answer;
}

const isOpen = rollout => rollout?.state === 'running' || rollout?.state === 'stopped';

export function rolloutActions({ rollout, members }) {
  const actions = [];
  if (rollout?.state !== 'running' && members.some(member => member.pending_restart)) actions.push({ label: 'Roll out', open: begin });
  if (isOpen(rollout)) {
    actions.push({ label: 'Resume the roll-out', open: () => resume(rollout) }, { label: 'Abort the roll-out', open: () => abort(rollout) });
  }
  return actions;
}

async function begin() {
  const title = 'Roll out what waits for restarts';
  const waiting = element('p', { role: 'status' }, 'The plan is being made …');
  openSheet(title, [waiting]);
  const { ok, text } = await request('plan');
  // who has closed it meanwhile, or opened something else, wants no plan
  if (!waiting.checkVisibility()) return;
  if (!ok) {
    waiting.className = 'answer refused';
    say(waiting, text);
    return;
  }
  const { text: plan, steps } = JSON.parse(text);
  ask({
    title,
    what: ['Each member is well again before the next one is touched, and the first failure ends it.'],
    fields: [element('pre', { className: 'plan', tabIndex: 0 }, plan)],
    label: 'Begin the roll-out',
    run: () => order('start', 'The roll-out is under way. It goes on when this page is closed.', { steps }),
  });
}

function resume(rollout) {
  const left = rollout.steps.filter(step => step.state !== 'done').map(step => element('li', {}, step.what));
  ask({
    title: 'Resume the roll-out',
    what: [
      ...(rollout.state === 'running' ? ['The agent of this member takes it over. Its present runner ends before its next step.'] : []),
      'The members that still wait for a restart get it, one after the other. This was left to do:',
    ],
    fields: [element('ol', { className: 'steps' }, ...left)],
    label: 'Go on',
    run: () => order('resume', 'The roll-out goes on.'),
  });
}

function abort(rollout) {
  ask({
    title: 'Abort the roll-out',
    what: [`It ends after the step that is under way. Nothing is taken back: members that have not restarted go on waiting for ${rollout.what}.`],
    label: 'Abort',
    danger: true,
    run: () => order('abort', 'Success: the roll-out ends.'),
  });
}

/** Whether there is one to be seen. */
export function showRollout({ rollout }, now) {
  const shown = isOpen(rollout) || now - Date.parse(rollout?.ended) < TOLD;
  fill(byId('rollout'), shown ? [{ ...rollout, began: clock(rollout.began, now) }] : [], () => 'rollout', rolloutItem);
  return shown;
}

function rolloutItem({ what, state, by, began, steps, seconds_left: left, reason }) {
  const counted = steps.filter(step => step.state !== 'left');
  const done = counted.filter(step => step.state === 'done').length;
  const title = `Roll-out${state === 'running' ? '' : `, ${state}`}: ${what}`;
  const parts = [`${done} of ${counted.length} steps`, left > 0 && `about ${span(left)} left`, `begun by ${by} at ${began}`];
  return element('li', {},
    element('strong', {}, title),
    element('progress', { 'aria-label': title, max: counted.length || 1, value: done }),
    element('span', { className: 'muted' }, parts.filter(Boolean).join(', ')),
    element('ol', { className: 'steps' }, ...steps.map(stepItem)),
    state === 'aborted' && reason ? element('p', {}, reason) : null);
}

function stepItem({ what, state, seconds }) {
  const words = `${STATES[state] ?? state}${state === 'done' ? ` after ${span(seconds)}` : ''}`;
  return element('li', { className: state === 'running' ? 'current' : '' },
    `${what} – `, element('span', { className: state === 'stopped' ? 'failed' : 'muted' }, words));
}
