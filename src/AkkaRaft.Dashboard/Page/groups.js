// The list of groups, when there are several: those that need attention first.

import { byId, each, el, mark, say, set } from './dom.js';
import { leaderOf, plain, state, unknown } from './words.js';

const order = { bad: 0, warn: 1, good: 2 };

export const hashOf = id => `#${encodeURIComponent(id)}`;

/** The group that the address names, else the one shown before, else the first that needs attention. */
export function choose(groups, hash, before) {
  return groups.find(group => hashOf(group.id) === hash)
    ?? groups.find(group => group.id === before)
    ?? sorted(groups)[0];
}

/** Puts the shown group into the address, so that Back, a reload and a shared link return to it. */
export function remember(group) {
  // The address may name a group that has not started yet. A group's id has a slash, unlike the skip link's target.
  if (!location.hash.includes('%2F')) history.replaceState(null, '', hashOf(group.id));
}

const sorted = groups => groups.map(group => ({ group, level: state(group).level }))
  .sort((a, b) => order[a.level] - order[b.level] || a.group.id.localeCompare(b.group.id, 'en', { numeric: true }))
  .map(({ group }) => group);

export function showGroups(groups, chosen) {
  byId('groups').hidden = groups.length < 2;
  const trouble = groups.filter(group => state(group).level !== 'good').length;
  const needs = trouble === 1 ? 'needs' : 'need';
  const sum = trouble === 0 ? `All ${groups.length} healthy` : `${trouble} of ${groups.length} ${needs} attention`;
  say(byId('groups-sum'), chosen?.isOutdated ? unknown.word : sum);
  const oneCluster = new Set(groups.map(group => group.cluster)).size === 1;
  const items = sorted(groups).map(group =>
    ({ group, isChosen: group === chosen, name: oneCluster ? group.group : group.id }));
  each(byId('groups-list'), items, item => item.group.id, makeGroup);
}

function makeGroup() {
  const symbol = mark('good');
  const name = el('span', { class: 'name' });
  const word = el('span', { class: 'quiet' });
  const link = el('a', {}, symbol.root, name, word);
  const root = el('li', {}, link);
  return {
    root,
    show({ group, isChosen, name: text }) {
      const now = state(group);
      symbol.show(now.level);
      set(root, 'data-level', now.level);
      set(link, 'href', hashOf(group.id));
      set(link, 'aria-current', isChosen ? 'page' : null);
      say(name, plain(text));
      say(word, leaderOf(group));
    },
  };
}

export function wireGroups() {
  const all = byId('groups-all');
  all.addEventListener('click', () => {
    const shows = all.getAttribute('aria-expanded') === 'false';
    set(all, 'aria-expanded', shows ? 'true' : 'false');
    say(all, shows ? 'Show fewer' : 'Show all');
  });
}
