// The rows of any table, for viewers who meet the data policy. They are read only when the viewer asks.

import { byId, el, say } from './dom.js';
import { plain } from './words.js';

const base = document.documentElement.dataset.base;

let group = null;
let next = null;
let latest = 0;

export function showRows(data, chosen) {
  byId('data').hidden = !data.mayBrowse;
  if (group === chosen.id) return;
  group = chosen.id;
  latest++;
  byId('data').open = false;
  byId('data-table').replaceChildren();
  showPage(null, '');
}

export function wireRows() {
  byId('data').addEventListener('toggle', () => byId('data').open && listTables());
  byId('data-show').addEventListener('click', () => readRows(chosenRows()));
  byId('data-next').addEventListener('click', () => readRows(next));
  for (const name of ['key', 'prefix', 'from', 'to']) {
    byId(`data-${name}`).addEventListener('keydown', event => event.key === 'Enter' && readRows(chosenRows()));
  }
}

// Unlike plain(), it keeps spaces: they are part of the data.
const exact = json => json.replace(/[\p{Cc}\p{Cf}]/gu, '\ufffd');

const chosenRows = () =>
  Object.fromEntries(['table', 'key', 'prefix', 'from', 'to'].map(name => [name, byId(`data-${name}`).value]));

async function listTables() {
  const found = await read({});
  if (found === null) return;
  byId('data-table').replaceChildren(...found.tables.map(table => el('option', { value: table.name },
    `${plain(table.name)}: ${table.rows} rows, ${table.bytes} bytes, keys ${plain(table.keyShape)}`)));
  byId('data-show').disabled = found.tables.length === 0;
  showPage(null, found.tables.length === 0 ? 'This state machine has no tables.' : '');
}

async function readRows(wanted) {
  if (!wanted.table) return;
  const page = await read(wanted);
  if (page === null) return;
  next = page.hasMore ? { ...wanted, after: page.rows.at(-1).key } : null;
  showPage(page, page.rows.length === 0 ? 'No row matches.'
    : `${page.rows.length} rows${page.hasMore ? '; there are more' : ''}.`);
}

/** Returns null after an error, which it shows, and if the viewer has asked for something else meanwhile. */
async function read(query) {
  const asked = ++latest;
  const answer = await fetch(`${base}/rows?${new URLSearchParams({ ...query, group })}`).catch(() => null);
  const told = await answer?.json().catch(() => null);
  if (asked !== latest) return null;
  if (answer?.ok && told) return told;
  showPage(null, plain(told?.detail ?? 'The dashboard server is not responding.'));
  return null;
}

function showPage(page, note) {
  say(byId('data-note'), note);
  byId('data-region').hidden = !page?.rows.length;
  // The focused button is about to disappear.
  if (!page?.hasMore && document.activeElement === byId('data-next')) byId('data-show').focus();
  byId('data-next').hidden = !page?.hasMore;
  byId('data-rows').replaceChildren(...(page?.rows ?? []).map(row => el('tr', {},
    el('th', { scope: 'row' }, exact(row.key)),
    el('td', {}, exact(row.value) + (row.length > row.value.length ? `… (${row.length} characters)` : '')))));
}
