// The state of a group at a glance, and what is wrong with it.

import { byId, each, el, mark, say, set } from './dom.js';
import { figure, hasVersions, plain, state, time, unknown } from './words.js';

const level = mark('good');
const levelWord = el('span');

export function showHead(data, group) {
  showHeadline(state(group), plain(group.id), plain(group.verdict));
  each(byId('facts'), facts(data, group), fact => fact.name, makeFact);
  byId('facts').hidden = false;
  byId('upgrade').hidden = group.heldUp.length === 0;
  say(byId('upgrade'), upgradeOf(group));
}

/** The head of a page that gets no updates. The group is null if the page has none. */
export function showUnknownHead(group, verdict) {
  showHeadline(unknown, plain(group?.id), verdict);
  byId('facts').hidden = true;
  byId('upgrade').hidden = true;
}

function showHeadline(now, name, verdict) {
  if (!level.root.isConnected) byId('level').append(level.root, levelWord);
  level.show(now.level);
  say(levelWord, now.word);
  set(byId('head'), 'data-level', now.level);
  say(byId('name'), name);

  const [first, rest] = sentences(verdict);
  say(byId('verdict'), first);
  say(byId('more'), rest);
  byId('more').hidden = rest === '';
}

/** What an upgrade waits for; empty if nothing. */
export const upgradeOf = group =>
  group.heldUp.length === 0 ? '' : `An upgrade is pending: ${group.heldUp.map(plain).join('; ')}.`;

/** The first sentence, and the others. */
function sentences(text) {
  const end = text.search(/\. \p{Lu}/u);
  return end < 0 ? [text, ''] : [text.slice(0, end + 1), text.slice(end + 2)];
}

function facts(data, group) {
  const clients = clientsNow(data, group);
  const answering = group.nodes.filter(node => node.answers).length;
  return [
    { name: 'Nodes', value: `${answering} of ${group.nodes.length} reachable` },
    ...hasVersions(group) && group.machineVersion
      ? [{ name: 'App version', value: `${group.machineVersion} in use` }] : [],
    { name: 'Writes', value: clients ? `${figure(clients.writes)}/s` : 'unknown' },
    ...clients?.p99 ? [{ name: 'Write latency, p99', value: time(clients.p99) }] : [],
    ...clients?.refused ? [{ name: 'Rejected or outcome unknown', value: `${figure(clients.refused)}/s` }] : [],
    ...[['Timers', 'timers'], ['Outbox messages', 'outboxMessages'], ['Retained changes', 'changes']]
      .filter(([, key]) => group.actions?.[key])
      .map(([name, key]) => ({ name, value: group.actions[key].toLocaleString('en-US') })),
  ];
}

function makeFact() {
  const name = el('dt');
  const value = el('dd');
  return {
    root: el('div', {}, name, value),
    show(fact) {
      say(name, fact.name);
      say(value, fact.value);
    },
  };
}

/** The traffic of the last five seconds, because one second is too noisy. Null if it is unknown. */
export function clientsNow(data, group) {
  const last = group.traffic.filter(point => Date.parse(data.at) - Date.parse(point.at) < 5000);
  if (last.length === 0) return null;
  const mean = pick => last.reduce((sum, point) => sum + (pick(point) ?? 0), 0) / last.length;
  return {
    writes: mean(point => point.writesPerSecond),
    refused: mean(point => (point.refusedPerSecond ?? 0) + (point.unknownPerSecond ?? 0)),
    p99: Math.max(...last.map(point => point.p99Ms ?? 0)),
  };
}

export function showFindings(group) {
  byId('findings').hidden = group.findings.length === 0;
  each(byId('findings-list'), group.findings.map((finding, place) => ({ ...finding, place })), finding => finding.place,
    makeFinding);
}

function makeFinding() {
  const what = el('p', { class: 'what' });
  const todo = el('p', { class: 'todo' });
  const evidence = el('ul', { class: 'evidence' });
  return {
    root: el('li', {}, what, todo, evidence),
    show(finding) {
      say(what, plain(finding.what));
      say(todo, plain(finding.todo));
      todo.hidden = !finding.todo;
      const facts = (finding.evidence ?? []).map((fact, place) => ({ ...fact, place }));
      evidence.hidden = facts.length === 0;
      each(evidence, facts, fact => fact.place, makeFact);
    },
  };

  function makeFact() {
    const root = el('li');
    return { root, show: fact => say(root, `Node ${plain(fact.node)}: ${plain(fact.fact)}`) };
  }
}
