// The table of a group's nodes. An unhealthy node is highlighted by an icon and by text.

import { byId, each, el, mark, say, set } from './dom.js';
import { cut, diskTimes, hasVersions, number, oddities, plain, role, time, worst } from './words.js';

// How much a cell shows before the rest is collapsed under "more".
const shortText = 120;

const columns = [
  { name: 'Node' },
  { name: 'State' },
  { name: 'Term', isNumber: true, of: node => number(node.term) },
  { name: 'Committed', isNumber: true, of: node => number(node.commit) },
  { name: 'Lag', isNumber: true, of: node => number(node.lag) },
  { name: 'Pending', isNumber: true, of: node => number(node.pending) },
  { name: 'Disk, mean/max', isNumber: true, of: diskTimes },
  { name: 'Snapshot', isNumber: true, of: node => number(node.snapshot?.last) },
  { name: 'Release', of: node => cut(plain(node.release), 14) },
  { name: 'App version', isNumber: true, of: node => number(node.machineVersion), isShown: hasVersions },
  { name: 'Uptime', isNumber: true, of: node => time(node.uptimeMs) },
];

const isShown = (column, group) => column.isShown?.(group) ?? true;

/** buttonsOf(node) gives what one can do with a node: [{name, label, longLabel, isOff, press}]. */
export function showNodes(group, buttonsOf) {
  const hasButtons = group.nodes.some(node => buttonsOf(node).length > 0);
  const shown = columns.filter(column => isShown(column, group));
  const heads = hasButtons ? [...shown, { name: 'Actions' }] : shown;
  each(byId('nodes-heads'), heads, column => column.name, makeHead);
  each(byId('nodes'), group.nodes.map(node => ({ node, group, buttons: buttonsOf(node), hasButtons })),
    row => row.node.node, makeRow);
  fit();
}

let fitted = '';

/** Measures only when something may have changed: trying both layouts can shift what the user is reading. */
export function fit() {
  const table = byId('nodes').parentElement;
  const room = table.parentElement.clientWidth;
  const now = [room, ...['tbody > tr', 'thead th', 'button'].map(part => table.querySelectorAll(part).length)].join();
  if (now === fitted) return;
  fitted = now;
  table.classList.remove('cards');
  table.classList.toggle('cards', table.offsetWidth > room);
}

function makeHead(column) {
  const root = el('th', { role: 'columnheader', scope: 'col', class: column.isNumber ? 'number' : null }, column.name);
  return { root, show() {} };
}

function makeRow() {
  const name = el('th', { role: 'rowheader', scope: 'row', class: 'node' });
  const id = el('span', { class: 'id' });
  const address = el('span', { class: 'address' });
  name.append(id, address);

  const symbol = mark('follower');
  const word = el('span', { class: 'role' });
  const odd = el('ul', { class: 'odd' });
  const now = el('td', { role: 'cell', class: 'now' }, symbol.root, word, odd);

  const cells = columns.filter(column => column.of).map(column => ({
    column,
    cell: el('td', { role: 'cell', 'data-name': column.name, class: column.isNumber ? 'number' : null }),
  }));
  const buttons = el('div', { class: 'buttons' });
  const deeds = el('td', { role: 'cell', class: 'do' }, buttons);
  const root = el('tr', { role: 'row' }, name, now, ...cells.map(({ cell }) => cell), deeds);

  return {
    root,
    show(row) {
      const { node, group } = row;
      const found = oddities(node, group);
      set(root, 'data-level', worst(found.map(oddity => oddity.level)));
      say(id, plain(node.node));
      say(address, plain(node.address));

      const [symbolName, roleWord] = role(node);
      symbol.show(symbolName);
      say(word, roleWord);
      odd.hidden = found.length === 0;
      each(odd, found.map((oddity, place) => ({ ...oddity, place })), oddity => oddity.place, makeOddity);

      for (const { column, cell } of cells) {
        const text = column.of(node);
        say(cell, text);
        cell.hidden = !isShown(column, group);
        set(cell, 'data-empty', text === '');
      }
      deeds.hidden = !row.hasButtons;
      each(buttons, row.buttons, button => button.name, makeButton);
    },
  };
}

function makeOddity() {
  const symbol = mark('note');
  const text = el('span');
  const rest = el('details', { hidden: true }, el('summary', {}, 'more'));
  const whole = el('span');
  rest.append(whole);
  return {
    root: el('li', {}, symbol.root, el('div', {}, text, rest)),
    show(oddity) {
      symbol.show(oddity.level);
      say(text, cut(oddity.text, shortText));
      rest.hidden = cut(oddity.text, shortText) === oddity.text;
      say(whole, rest.hidden ? '' : oddity.text);
    },
  };
}

/** A button that stays the same element while its label and its action change, so that focus stays, too. */
export function makeButton() {
  let now;
  const root = el('button', { type: 'button' });
  root.addEventListener('click', () => now.isOff || now.press());
  return {
    root,
    show(button) {
      now = button;
      say(root, button.label);
      set(root, 'aria-label', button.longLabel ?? null);
      set(root, 'aria-disabled', button.isOff ? 'true' : null);
    },
  };
}
