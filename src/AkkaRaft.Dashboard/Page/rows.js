// The rows of any table, for viewers who may read them. They are read only when the viewer asks.

import { byId, each, el, say } from './dom.js';
import { request } from './server.js';
import { storedJson } from './stored.js';
import { clock, counted, number, plain } from './words.js';

const filters = ['key', 'prefix', 'from', 'to'];
const timeout = 60_000;
const retryAfter = 3000;

// The id of the group whose rows the viewer may read, or null.
let group = null;

// A search is {query, before}: the request's parameters, and the number of rows on its earlier pages.
let nextPage = null;
let failed = null;
let reading = null;

export function showRows(data, chosen) {
  say(byId('data-off'), plain(data.whyNoRows));
  byId('data-off').hidden = !data.whyNoRows;
  byId('data-on').hidden = Boolean(data.whyNoRows);

  const readable = data.whyNoRows ? null : chosen.id;
  if (readable !== group) {
    forgetRows();
    group = readable;
    if (group !== null && byId('data').open) read(search());
  } else if (failed !== null && byId('data').open && Date.now() - failed.at > retryAfter) {
    read(failed.search);
  }
}

/** Removes all of a group's data from the page. */
export function forgetRows() {
  group = null;
  clear('');
  showTables([]);
  for (const name of filters) byId(`data-${name}`).value = '';
}

export function wireRows() {
  byId('data').addEventListener('toggle', () => {
    if (!byId('data').open || group === null) return;
    clear('');
    read({ query: {}, before: 0 });
  });
  byId('data-table').addEventListener('change', searchAgain);
  byId('data-show').addEventListener('click', searchAgain);
  byId('data-next').addEventListener('click', () => read(nextPage));
  for (const name of filters) {
    byId(`data-${name}`).addEventListener('input', dropResults);
    byId(`data-${name}`).addEventListener('keydown', event => event.key === 'Enter' && searchAgain());
  }
}

/** What the form asks for. Without a table, the server only lists the tables. */
function search() {
  const query = Object.fromEntries(['table', ...filters].map(name => [name, byId(`data-${name}`).value]));
  return { query, before: 0 };
}

function searchAgain() {
  clear('');
  read(search());
}

// Results must never stand below a search that they do not answer. The list of tables is still wanted.
function dropResults() {
  if (byId('data-table').value !== '') clear('Press Enter to search.');
}

function cancel() {
  reading?.abort();
  failed = null;
}

function clear(note) {
  cancel();
  showPage([], null, note);
}

async function read(wanted) {
  cancel();
  reading = new AbortController();
  const { signal } = reading;
  // During a retry, the error stays readable.
  if (byId('data-note').textContent === '') say(byId('data-note'), 'Reading …');
  try {
    const answer = await request(`rows?${new URLSearchParams({ ...wanted.query, group })}`, timeout, { signal });
    if (!signal.aborted) showAnswer(wanted, answer);
  } catch (failure) {
    if (signal.aborted) return;
    failed = failure.isTransient ? { search: wanted, at: Date.now() } : null;
    showPage([], null, failure.isTransient ? `${failure.message} Retrying.` : failure.message);
  }
}

function showAnswer({ query, before }, { tables, rows, hasMore }) {
  showTables(tables);
  if (rows === undefined) {
    showPage([], null, tables.length === 0 ? 'This state machine has no tables.' : '');
    return;
  }

  const next = hasMore ? { query: { ...query, after: rows.at(-1).key }, before: before + rows.length } : null;
  showPage(rows, next, `${rangeOf(before, rows.length, hasMore)} Read at ${clock(Date.now())}.`);
  if (before > 0) byId('data-note').scrollIntoView({ block: 'nearest' });
}

function rangeOf(before, count, hasMore) {
  if (count === 0) return before === 0 ? 'No row matches.' : 'There are no more rows.';
  if (before === 0 && !hasMore) return `${counted(count, 'row')}.`;
  const range = count === 1 ? `Row ${number(before + 1)}` : `Rows ${number(before + 1)} to ${number(before + count)}`;
  return hasMore ? `${range}; there are more.` : `${range}.`;
}

// The options stay the same elements, so the chosen table stays chosen.
function showTables(tables) {
  each(byId('data-table'), tables, table => table.name, ({ name }) => {
    const root = el('option', { value: name });
    return {
      root,
      show({ rows, bytes, keyShape }) {
        say(root, `${plain(name)}: ${counted(rows, 'row')}, ${counted(bytes, 'byte')}, keys ${plain(keyShape)}`);
      },
    };
  });
}

function showPage(rows, next, note) {
  nextPage = next;
  say(byId('data-note'), note);
  byId('data-rows').replaceChildren(...rows.map(makeRow));
  byId('data-region').hidden = rows.length === 0;
  byId('data-region').scrollTo(0, 0);
  // The focused button is about to disappear.
  if (next === null && document.activeElement === byId('data-next')) byId('data-show').focus({ preventScroll: true });
  byId('data-next').hidden = next === null;
}

function makeRow({ key, value, length }) {
  const cut = length > value.length ? [el('span', { class: 'quiet' }, `… (${counted(length, 'character')})`)] : [];
  return el('tr', {},
    el('th', { scope: 'row' }, el('div', { class: 'stored' }, ...storedJson(key))),
    el('td', { class: 'stored' }, ...storedJson(value), ...cut));
}
