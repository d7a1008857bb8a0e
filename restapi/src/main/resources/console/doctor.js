// The findings that the agent knows, each with its fix. Needs the same authorization as a change.
import { send } from './orders.js';
import { byId, count, element, say, STATUS_WORDS } from './view.js';

byId('examine').addEventListener('click', async () => {
  byId('examine').toggleAttribute('disabled', true);
  byId('examined').className = 'answer';
  say(byId('examined'), 'Querying the members …');
  const { ok, text } = await send('POST', 'console', { order: 'examine' });
  const findings = ok ? JSON.parse(text).findings : [];
  byId('examined').className = `answer ${ok ? '' : 'refused'}`;
  say(byId('examined'), ok ? `${count(findings.length, 'finding')}:` : text);
  byId('findings').replaceChildren(...findings.map(findingItem));
  byId('examine').toggleAttribute('disabled', false);
});

function findingItem({ severity, finding, evidence, remedy }) {
  return element('li', { className: `trouble ${severity}` },
    element('b', {}, STATUS_WORDS[severity] ?? severity), ` ${finding}`,
    element('ul', {}, ...evidence.map(line => element('li', {}, line))),
    ...remedy.map(({ where, change }) => element('div', {}, element('p', { className: 'muted' }, `Fix (${where}):`), element('pre', { tabIndex: 0 }, change))));
}
