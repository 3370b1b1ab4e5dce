// The page's actions: leadership transfer, and the application's commands.

import { ask } from './ask.js';
import { byId, each, say } from './dom.js';
import { makeButton } from './nodes.js';
import { plain } from './words.js';

const base = document.documentElement.dataset.base;

/** The buttons of a node, for the table. */
export function buttonsOf(data, group, node) {
  if (!data.mayAct) return [];
  return [...leadership(group, node), ...data.commands.filter(command => command.needsNode).map(command => ({
    name: `command ${command.name}`,
    label: plain(command.label),
    longLabel: `${plain(command.label)} node ${plain(node.node)}`,
    press: () => run(command, group, node.node),
  }))];
}

const canLead = ['leader', 'follower', 'candidate', 'precandidate'];

// The button stays while there is no leader, so that focus stays, too; it does nothing then.
function leadership(group, node) {
  if (!node.answers || node.isVoter === false || !canLead.includes(node.role)) return [];
  const name = plain(node.node);
  const isLeader = node.node === group.leader;
  const label = isLeader ? 'Transfer leadership' : 'Make leader';
  return [{
    name: 'lead',
    label,
    longLabel: `${label}: node ${name}`,
    isOff: group.leader === null,
    press: () => isLeader
      ? transfer(group, null, `Transfer leadership from node ${name}?`, label)
      : transfer(group, node.node, `Make node ${name} the leader?`, label),
  }];
}

/** The program's commands that concern no single node, but the group. */
export function showCommands(data, group) {
  const commands = data.mayAct ? data.commands.filter(command => !command.needsNode) : [];
  each(byId('commands'), commands.map(command => ({
    name: command.name, label: plain(command.label), press: () => run(command, group, null),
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
    act: async () => tell(await post('transfer', { group: group.id, to, leader, term })),
    tell,
  });
}

function run(command, group, node) {
  const yes = plain(command.label);
  ask({
    title: node === null ? `${yes}?` : `${yes} node ${plain(node)}?`,
    text: `The host application runs this command for ${plain(group.id)}.`,
    yes,
    act: async () => tell(await post('command', { command: command.name, group: group.id, node })),
    tell,
  });
}

let forgetting;

// The result of an action is shown for a while; after that it appears only among the events.
function tell(text) {
  say(byId('told'), text);
  clearTimeout(forgetting);
  forgetting = setTimeout(() => say(byId('told'), ''), 30_000);
}

/** Returns the server's message, or throws an error with it. */
async function post(what, body) {
  const token = await answerOf(fetch(`${base}/token`));
  return plain((await answerOf(fetch(`${base}/${what}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', RequestVerificationToken: token.token },
    body: JSON.stringify(body),
  }))).text);
}

async function answerOf(request) {
  const answer = await request.catch(() => {
    throw new Error('The dashboard server is not responding. Check below whether the action completed.');
  });
  const told = await answer.json().catch(() => ({}));
  const why = plain(told.detail ?? told.title);
  if (!answer.ok) throw new Error(why || `The server returned status ${answer.status}.`);
  return told;
}
