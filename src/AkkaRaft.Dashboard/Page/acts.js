// The page's actions: leadership transfer, and the application's commands.

import { ask } from './ask.js';
import { byId, each, say } from './dom.js';
import { makeButton } from './nodes.js';
import { request } from './server.js';
import { plain } from './words.js';

// Longer than the minute that the server gives an action.
const timeout = 90_000;
const toldFor = 30_000;

/** The buttons of a node, for the table. */
export function buttonsOf(data, group, node) {
  if (!data.mayAct) return [];
  return [...leadership(group, node), ...data.commands.filter(command => command.needsNode).map(command => ({
    name: `command ${command.name}`,
    label: plain(command.label),
    longLabel: `${plain(command.label)} node ${plain(node.node)}`,
    isOff: group.isOutdated,
    press: () => run(command, group, node.node),
  }))];
}

const canLead = ['leader', 'follower', 'candidate', 'precandidate'];

// The button stays while there is no leader, so that focus stays, too; it does nothing then.
function leadership(group, node) {
  if (!node.answers || node.isVoter === false || !canLead.includes(node.role)) return [];
  if (group.nodes.every(other => other === node || other.isVoter === false)) return [];
  const name = plain(node.node);
  const isLeader = node.node === group.leader;
  const label = isLeader ? 'Transfer leadership' : 'Make leader';
  return [{
    name: 'lead',
    label,
    longLabel: `${label}: node ${name}`,
    isOff: group.leader === null || group.isOutdated,
    press: () => isLeader
      ? transfer(group, null, `Transfer leadership from node ${name}?`, label)
      : transfer(group, node.node, `Make node ${name} the leader?`, label),
  }];
}

/** The program's commands that concern no single node, but the group. */
export function showCommands(data, group) {
  const commands = data.mayAct ? data.commands.filter(command => !command.needsNode) : [];
  each(byId('commands'), commands.map(command => ({
    name: command.name, label: plain(command.label), isOff: group.isOutdated, press: () => run(command, group, null),
  })), command => command.name, makeButton);
}

function transfer(group, to, title, yes) {
  const who = to === null ? 'The most up-to-date follower' : `Node ${plain(to)}`;
  // Sends the leader that is shown now: a late click must not take leadership from another leader.
  const { leader } = group;
  const term = group.nodes.find(node => node.node === leader)?.term ?? null;
  ask({
    title,
    text: `${who} takes over leadership of ${plain(group.id)} from node ${plain(group.leader)}. `
      + 'Writes pause briefly.',
    yes,
    act: async () => tell(group, await post('transfer', { group: group.id, to, leader, term })),
    tell: text => tell(group, { text }),
  });
}

function run(command, group, node) {
  const yes = plain(command.label);
  ask({
    title: node === null ? `${yes}?` : `${yes} node ${plain(node)}?`,
    text: `The host application runs this command for ${plain(group.id)}.`,
    yes,
    act: async () => tell(group, await post('command', { command: command.name, group: group.id, node })),
    tell: text => tell(group, { text }),
  });
}

let outcome = null;
let shownGroup = null;

function tell(group, { text, leader = null, term = null }) {
  outcome = { groupId: group.id, text: plain(text), leader, term, at: Date.now() };
  showOutcome(shownGroup);
}

/** The outcome of an action is shown for a while, with its own group, and only as long as it is true. */
export function showOutcome(group) {
  shownGroup = group;
  const isShown = outcome?.groupId === group.id && Date.now() - outcome.at < toldFor && stillHolds(group);
  say(byId('told'), isShown ? outcome.text : '');
}

function stillHolds(group) {
  if (outcome.leader === null) return true;
  if (group.isOutdated || group.term === null) return false;
  // The answer to a transfer can arrive before the state that shows it.
  if (group.term < outcome.term) return true;
  return group.term === outcome.term && group.leader === outcome.leader
    && group.nodes.some(node => node.node === outcome.leader && node.answers);
}

/** Returns the server's outcome, or throws an error with its message. */
async function post(what, body) {
  const { token } = await request('token', timeout);
  try {
    return await request(what, timeout, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', RequestVerificationToken: token },
      body: JSON.stringify(body),
    });
  } catch (failure) {
    throw failure.isTransient ? new Error(`${failure.message} Check whether the action completed.`) : failure;
  }
}
