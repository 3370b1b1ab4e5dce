// What changed: the events of all nodes, the newest first.

import { byId, each, el, say, set } from './dom.js';
import { clock, cut, day, plain, time, utc } from './words.js';

const kinds = {
  election: 'Elections',
  member: 'Members',
  snapshot: 'Snapshots',
  request: 'Requests',
  disk: 'Disks',
  peer: 'Connections',
  node: 'Starts and stops',
};
const few = 15;

let showsAll = false;
let shown = null;

export function showEvents(data, group) {
  shown = { data, group };
  const kind = choices(byId('events-kind'), 'all', kindsOf(group), name => kinds[name] ?? plain(name));
  const node = choices(byId('events-node'), 'all', group.nodes.map(other => other.node), plain);
  const found = group.events.filter(event => (!kind || event.kind === kind) && (!node || event.node === node));

  const all = byId('events-all');
  const visible = showsAll ? found : found.slice(-few);
  all.hidden = found.length <= few;
  say(all, showsAll ? `Show the last ${few} only` : `Show all ${found.length}`);

  const none = byId('events-none');
  none.hidden = found.length > 0;
  say(none, group.events.length > 0 ? 'No matching events.' : 'No events.');
  each(byId('events'), keyed(visible).reverse(), event => event.key, () => makeEvent(data));
}

/** Nodes may report the same event twice in a millisecond. */
function keyed(events) {
  const seen = new Map();
  return events.map(event => {
    const same = `${event.at} ${event.node} ${event.kind} ${event.text}`;
    seen.set(same, (seen.get(same) ?? 0) + 1);
    return { ...event, key: `${same} ${seen.get(same)}` };
  });
}

const kindsOf = group =>
  [...Object.keys(kinds), ...new Set(group.events.map(event => event.kind).filter(kind => !(kind in kinds)))];

/** Updates the options of a select, and returns the chosen one, or '' for all. */
function choices(select, all, values, wordOf) {
  const wanted = ['', ...values];
  if (wanted.join('\n') !== [...select.options].map(option => option.value).join('\n')) {
    const chosen = select.value;
    select.replaceChildren(...wanted.map(value => el('option', { value }, value === '' ? all : wordOf(value))));
    select.value = wanted.includes(chosen) ? chosen : '';
  }
  return select.value;
}

function makeEvent() {
  const at = el('time');
  const text = el('span', { class: 'text' });
  const by = el('span', { class: 'by' });
  const root = el('li', {}, at, text, by);
  return {
    root,
    show(event) {
      const happened = new Date(event.at);
      const now = new Date(shown.data.at);
      set(root, 'data-kind', event.kind in kinds ? event.kind : 'other');
      set(at, 'datetime', event.at);
      set(at, 'title', `${utc(event.at)} UTC`);
      say(at, day(happened) === day(now) ? clock(happened) : `${day(happened)} ${clock(happened)}`);
      const seconds = Math.round((now - happened) / 1000);
      say(by, `node ${cut(plain(event.node), 16)}, ${seconds > 0 ? `${time(seconds * 1000)} ago` : 'now'}`);
      say(text, plain(event.text));
    },
  };
}

export function wireEvents() {
  const again = () => shown && showEvents(shown.data, shown.group);
  byId('events-kind').addEventListener('change', again);
  byId('events-node').addEventListener('change', again);
  byId('events-all').addEventListener('click', () => {
    showsAll = !showsAll;
    again();
  });
}
