// Formats numbers, times and the state of nodes as text. Pure: no element, no clock of its own.

const whole = new Intl.NumberFormat('en');
const short = new Intl.NumberFormat('en', { maximumSignificantDigits: 2 });
const clockTime = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const dayName = new Intl.DateTimeFormat('en-GB', { weekday: 'short', day: 'numeric', month: 'short' });

export const number = value => value === null || value === undefined ? '' : whole.format(value);

/** Two significant digits: 1.2, 12, 120. */
export const figure = value => value < 10 ? short.format(value) : whole.format(Math.round(value));

/** As in "1 row" and "1,200 rows". */
export const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;

export function time(ms) {
  if (ms === null || ms === undefined) return '';
  if (ms < 1000) return `${figure(ms)} ms`;
  if (ms < 120_000) return `${figure(ms / 1000)} s`;
  if (ms < 5_400_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${figure(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} days`;
}

/** How long a node's disk takes for a write: mean and longest. */
export function diskTimes({ disk }) {
  if (!disk?.maxMs) return '';
  const mean = disk.maxMs < 1000 ? figure(disk.meanMs) : time(disk.meanMs);
  return `${mean} / ${time(disk.maxMs)}`;
}

export const clock = at => clockTime.format(at);
export const day = at => dayName.format(at);
export const utc = at => new Date(at).toISOString().slice(0, 19).replace('T', ' ');

/**
 * A text of a node or a user in one line. Characters that draw nothing, or turn the direction of what follows, could
 * make a text look like another one.
 */
export const plain = text => String(text ?? '').replace(/\s+/g, ' ').replace(/[\p{Cc}\p{Cf}]/gu, '\ufffd').trim();

export function cut(text, length) {
  const letters = [...text];
  return letters.length <= length ? text : `${letters.slice(0, length - 1).join('')}…`;
}

const roles = {
  leader: ['leader', 'Leader'],
  follower: ['follower', 'Follower'],
  precandidate: ['candidate', 'Candidate'],
  candidate: ['candidate', 'Candidate'],
  recovering: ['busy', 'Recovering'],
  installingsnapshot: ['busy', 'Installing snapshot'],
  stopping: ['stopped', 'Stopping'],
  stopped: ['stopped', 'Stopped'],
};

/** A node's state: the name of its symbol, and the word. */
export function role(node) {
  if (!node.answers) return ['silent', 'Unreachable'];
  if (node.role === 'follower' && node.isVoter === false) return ['learner', 'Learner'];
  return roles[node.role] ?? ['busy', plain(node.role) || 'Unknown'];
}

const levels = ['good', 'note', 'warn', 'bad'];
export const worst = found => found.reduce((a, b) => levels.indexOf(b) > levels.indexOf(a) ? b : a, 'good');

/** A node's problems, the worst first: [{level, text}]. */
export function oddities(node, group) {
  if (!node.answers) {
    const last = node.lastTrouble ? [{ level: 'bad', text: `Last response: ${plain(node.lastTrouble)}` }] : [];
    if (isKnown(group)) return [...last, { level: 'bad', text: silence(node.heardAgoMs) }];
    return last.length > 0 ? last : [{ level: 'bad', text: 'Status unknown' }];
  }

  const troubles = (node.troubles ?? []).map(plain)
    .map(fact => ({ level: 'warn', text: fact[0].toUpperCase() + fact.slice(1) }));
  const found = [
    ...halts(node), ...troubles, ...diskTrouble(node, group), ...lateness(node, group), ...differences(node, group),
  ];
  return found.sort((a, b) => levels.indexOf(b.level) - levels.indexOf(a.level));
}

// A healthy node is heard from well within this time.
const isQuiet = 5000;

function silence(heardAgo) {
  if (heardAgo === null || heardAgo === undefined) return 'No contact with other nodes either';
  return heardAgo < isQuiet
    ? 'Just seen by another node: it stopped a moment ago, or is unreachable only from here'
    : `Last seen by another node ${time(heardAgo)} ago`;
}

function* halts(node) {
  if (node.whyStopped) yield { level: 'bad', text: plain(node.whyStopped) };
  else if (role(node)[0] === 'stopped') yield { level: 'bad', text: 'No longer participating' };
  if (role(node)[0] === 'busy') yield { level: 'warn', text: 'Not participating yet' };
  if (role(node)[0] === 'candidate') yield { level: 'warn', text: 'No contact with a leader; requesting votes' };
}

// A majority of faster disks hides a slow one from clients. One that hangs matters: its node may lead next.
const hangs = 1000;
const isSlow = 50;

function* diskTrouble(node, group) {
  const disk = node.disk ?? {};
  if (disk.trouble) yield { level: 'bad', text: `Disk: ${plain(disk.trouble)}` };
  if (disk.writingForMs >= hangs) {
    yield { level: 'bad', text: `Disk: a write has been in flight for ${time(disk.writingForMs)}` };
  } else if (disk.meanMs > isSlow && group.nodes.some(other => other.disk && other.disk.meanMs * 5 < disk.meanMs)) {
    yield { level: 'note', text: `Disk: slower than others, ${time(disk.meanMs)} per write` };
  }
  if (node.repair) yield { level: node.repair.isInProgress ? 'warn' : 'note', text: `It ${plain(node.repair.text)}` };
  if (node.snapshot?.trouble) yield { level: 'warn', text: `Snapshot failed: ${plain(node.snapshot.trouble)}` };
}

function* lateness(node, group) {
  // About two seconds of writes may be in flight at any time.
  const usual = Math.max(100, 2 * (group.traffic.at(-1)?.writesPerSecond ?? 0));
  if (node.lag > usual) yield { level: 'warn', text: `${number(node.lag)} entries behind the leader` };
  if (group.leader !== null && node.heardAgoMs > isQuiet) {
    yield { level: 'warn', text: `No contact with other nodes for ${time(node.heardAgoMs)}` };
  }
}

function* differences(node, group) {
  if (node.role === 'leader' && group.leader !== node.node) {
    yield { level: 'warn', text: 'Stale leader: it has been replaced' };
  } else if (node.term !== null && group.term !== null && node.term < group.term) {
    yield { level: 'warn', text: `Still in term ${node.term}` };
  }
  const usual = mostCommon(group.nodes.map(other => other.release).filter(Boolean));
  if (node.release && usual && node.release !== usual) {
    yield { level: 'note', text: `Release ${plain(node.release)}, others ${plain(usual)}` };
  }
}

/** The value of more than half of them, or null: without a majority none is an outlier. */
function mostCommon(values) {
  const count = value => values.filter(other => other === value).length;
  return values.find(value => count(value) * 2 > values.length) ?? null;
}

/** Whether any node answers. If not, clients may reach them all the same. */
export const isKnown = group => group.nodes.some(node => node.answers);

/** Whether the application's state machine has more than its first version anywhere. */
export const hasVersions = group => group.machineVersion > 1 || group.nodes.some(node => node.machineVersion > 1);

/** Who leads, in a few words that begin a sentence. */
export function leaderOf(group) {
  if (group.isOutdated) return 'Leader unknown';
  if (group.leader !== null) return `Leader: node ${plain(group.leader)}`;
  return isKnown(group) ? 'No leader' : 'All nodes unreachable';
}

const verdicts = { good: 'Healthy', warn: 'Needs attention', bad: 'Unavailable for writes' };

export const unknown = { level: 'bad', word: 'Status unknown' };

/** A group's health: {level, word}. */
export function state(group) {
  if (group.isOutdated || !isKnown(group)) return unknown;
  if (group.hasDiverged) {
    return { level: 'bad', word: group.canWrite === false ? 'Diverged, and unavailable for writes' : 'Diverged' };
  }
  if (group.canWrite === false) return { level: 'bad', word: verdicts.bad };
  const odd = worst(group.nodes.flatMap(node => oddities(node, group).map(oddity => oddity.level)));
  const level = group.isWell && group.findings.length === 0 && (odd === 'good' || odd === 'note') ? 'good' : 'warn';
  return { level, word: verdicts[level] };
}
