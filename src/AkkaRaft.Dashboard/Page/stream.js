// Receives the state each second, and reports why when it does not arrive.

import { base, request } from './server.js';

const patience = 3000;
const lostAfter = 5000;
const reopenAfter = 10_000;
const checkRightsEvery = 3000;
const kept = 300_000;

/**
 * Calls hear(data) for each state, and tick(lost) each second: null, or {why, needsSignIn} when the page is out of
 * date.
 */
export function follow(hear, tick) {
  let source;
  let data = null;
  let heardAt = Date.now();
  let streamedAt = Date.now();
  let openedAt;
  let failure = null;
  let isAsking = false;

  function open() {
    source?.close();
    openedAt = Date.now();
    source = new EventSource(`${base}/live`);
    source.onmessage = event => {
      streamedAt = Date.now();
      take(JSON.parse(event.data));
    };
  }

  function take(next) {
    data = whole(next, data);
    heardAt = Date.now();
    failure = null;
    hear(data);
  }

  function fail(cause) {
    // Only a new state ends a sign-out, or the old one would be shown again.
    if (failure?.needsSignIn && !cause.needsSignIn) return;
    failure = cause;
    if (!cause.needsSignIn) return;
    // An open stream still has the credentials that it began with.
    source.close();
    report();
  }

  function report() {
    const needsSignIn = failure?.needsSignIn ?? false;
    const isLost = needsSignIn || Date.now() - heardAt > lostAfter;
    tick(isLost ? { why: failure?.message ?? 'The dashboard server has sent nothing.', needsSignIn } : null);
  }

  // A plain request reveals why the stream fails, and replaces it behind a proxy that buffers streams.
  async function ask() {
    isAsking = true;
    const next = await request('data', patience).catch(fail);
    isAsking = false;
    if (next === undefined) return;
    // The browser does not reconnect after a response that is not an event stream, nor does it notice a dead one.
    const isDead = Date.now() - Math.max(streamedAt, openedAt) > reopenAfter;
    if (isDead || source.readyState === EventSource.CLOSED) open();
    take(next);
  }

  // The viewer may have signed out in another tab, or signed in as someone else.
  async function checkRights() {
    if (data === null || failure !== null) return;
    const rights = await request('rights', patience).catch(cause => cause.needsSignIn ? fail(cause) : undefined);
    if (rights !== undefined && (rights.mayAct !== data.mayAct || rights.whyNoRows !== data.whyNoRows)) open();
  }

  open();
  setInterval(checkRights, checkRightsEvery);
  setInterval(() => {
    if (Date.now() - streamedAt > patience && !isAsking) ask();
    report();
  }, 1000);
}

/** The stream sends events only when there are new ones, and only the new traffic points. */
function whole(next, before) {
  if (!next.isNews) return next;
  const start = Date.parse(next.at) - kept;
  const groups = next.groups.map(group => {
    const old = before.groups.find(other => other.id === group.id);
    if (!old) return group;
    const last = Date.parse(old.traffic.at(-1)?.at ?? 0);
    const traffic = [...old.traffic.filter(point => Date.parse(point.at) > start),
      ...group.traffic.filter(point => Date.parse(point.at) > last)];
    return { ...group, events: group.events ?? old.events, traffic };
  });
  return { ...next, groups };
}
