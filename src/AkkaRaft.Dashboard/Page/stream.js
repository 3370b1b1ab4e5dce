// Receives the state each second, and reports why when it does not arrive.

const patience = 3000;
const lostAfter = 5000;
const kept = 300_000;

/** Calls hear(data) for each state, and tick(lost) each second: null, or {why} when the page is out of date. */
export function follow(base, hear, tick) {
  let source;
  let data = null;
  let last = 0;
  const began = Date.now();
  let why = '';
  let asking = false;

  function open() {
    source?.close();
    source = new EventSource(`${base}/live`);
    source.onmessage = event => take(event.data);
  }

  function take(text) {
    data = whole(JSON.parse(text), data);
    last = Date.now();
    why = '';
    hear(data);
  }

  // A plain request reveals why the stream fails, and replaces it behind a proxy that buffers streams.
  async function ask() {
    asking = true;
    try {
      const answer = await fetch(`${base}/data`, { redirect: 'manual', signal: AbortSignal.timeout(patience) });
      if (answer.ok) {
        take(await answer.text());
        // The browser does not reconnect after a response that is not an event stream.
        if (source.readyState === EventSource.CLOSED) open();
      } else {
        why = refusal(answer);
      }
    } catch {
      why = 'The dashboard server is not responding.';
    }
    asking = false;
  }

  open();
  setInterval(() => {
    const now = Date.now();
    const silence = now - Math.max(last, began);
    if (silence > patience && !asking) ask();
    tick(silence > lostAfter ? { why } : null);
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

function refusal(answer) {
  if (answer.type === 'opaqueredirect' || answer.status === 401 || answer.status === 403) {
    return 'You are no longer authorized. Reload the page and sign in.';
  }
  return `The dashboard server returned status ${answer.status}.`;
}
