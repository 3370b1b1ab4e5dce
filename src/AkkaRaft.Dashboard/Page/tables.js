// The tables in which an application shows some of a group's state, such as who holds which lock, and the
// table of its indexes.

import { byId, each, el, say, set } from './dom.js';
import { storedText } from './stored.js';
import { clock, plain } from './words.js';

/** Shows a list whose items have no key but their position. */
const inOrder = (parent, items, make) => each(parent, [...items.entries()], ([place]) => place, () => {
  const view = make();
  return { root: view.root, show: ([, item]) => view.show(item) };
});

export function showTables(group) {
  byId('tables').hidden = group.tables.length === 0;
  inOrder(byId('tables'), group.tables, makeTable);
}

function makeTable() {
  const title = el('h2');
  const note = el('p');
  const heads = el('tr');
  const rows = el('tbody');
  const region = el('div', { role: 'region', tabindex: 0 }, el('table', {}, el('thead', {}, heads), rows));
  return {
    root: el('section', {}, el('div', { class: 'title' }, title, note), region),
    show(table) {
      say(title, plain(table.title));
      say(note, noteOf(table));
      set(note, 'class', table.trouble ? null : 'quiet');
      set(region, 'aria-label', plain(table.title));
      region.hidden = table.rows.length === 0;
      inOrder(heads, table.columns, makeHead);
      inOrder(rows, table.rows, makeRow);
    },
  };
}

function noteOf({ rows, hasMore, readAt, trouble }) {
  const count = hasMore ? `the first ${rows.length}; there are more` : rows.length > 0 ? `${rows.length}` : 'none';
  if (!trouble) return rows.length > 0 && !hasMore ? `${count} in all` : count;
  return `${readAt ? `Not current: as of ${clock(Date.parse(readAt))} (${count}).` : 'Unknown.'} ${plain(trouble)}`;
}

function makeRow() {
  const root = el('tr');
  return { root, show: cells => inOrder(root, cells, makeCell) };
}

function makeHead() {
  const root = el('th', { scope: 'col' });
  return { root, show: text => say(root, plain(text)) };
}

function makeCell() {
  const root = el('td', { class: 'stored' });
  return {
    root,
    show(text) {
      if (root.textContent !== text) root.replaceChildren(...storedText(text));
    },
  };
}
