// The events of all members, newest first, with repeats folded.
import { byId, clock, element, fill, say } from './view.js';

/** After a longer gap, the same event belongs to a new incident. */
const MAX_GAP = 5 * 60 * 1000;

export function showEvents({ events, silent, headline }, now) {
  say(byId('headline'), headline ? `${headline.before}${clock(headline.at, now)}${headline.after}` : '');
  fill(byId('events'), folded(events).map(group => summary(group, now)), item => item.key, eventItem);
  const missing = Object.entries(silent).map(([member, cause]) => `No events from ${member}: ${cause}`);
  say(byId('events-note'), [events.length ? '' : 'No events in the last 24 hours.', ...missing].filter(Boolean).join('\n'));
  byId('history').hidden = false;
}

/** Groups the repeats of each member first, and then the members that report the same event for the same reason. */
function folded(events) {
  const ofMembers = merged(events.map(event => [event]), (one, other) => one.member === other.member);
  return merged(ofMembers, (one, other) => !one.milestone && one.why[0] === other.why[0]);
}

/** Groups and their events are ordered newest first. Nothing is merged across a promotion or a demotion, whose order matters. */
function merged(groups, belongTogether) {
  const result = [];
  let open = [];
  for (const group of groups) {
    const [event] = group;
    const match = open.find(newer => newer[0].what === event.what && belongTogether(newer[0], event)
      && Date.parse(newer.at(-1).at) - Date.parse(event.until ?? event.at) <= MAX_GAP);
    if (match) {
      match.push(...group);
      match.sort((one, other) => Date.parse(other.at) - Date.parse(one.at));
    } else {
      result.push(group);
      open = event.milestone ? [group] : [...open, group];
    }
  }
  return result;
}

function summary(group, now) {
  const [{ at, until, what, milestone, why: [reason, ...more] }] = group;
  const first = group.at(-1);
  return {
    key: `${first.member} ${first.at} ${what}`,
    time: clock(at, now),
    members: [...new Set(group.map(event => event.member))].sort().join(', '),
    what,
    milestone,
    reason: reason && until ? `${reason} (until ${clock(until, now)})` : reason,
    label: group.length > 1 ? `${group.length} entries since ${clock(first.at, now)}` : 'Details',
    details: group.length > 1 ? group.map(event => `${clock(event.at, now)} ${event.member}: ${event.why.join('\n')}`) : more,
  };
}

function eventItem({ time, members, what, milestone, reason, label, details }) {
  return element('li', { className: milestone ? 'milestone' : '' },
    element('small', {}, time),
    element('div', {},
      element('strong', {}, members), `: ${what}`,
      reason ? element('p', { className: 'muted' }, reason) : null,
      details.length ? element('details', {}, element('summary', {}, label), element('ul', {}, ...details.map(text => element('li', {}, text)))) : null));
}
