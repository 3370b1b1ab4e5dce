// A group's state as plain text, for a chat or a ticket. Its times are UTC, as in the nodes' logs.

import { clientsNow, upgradeOf } from './group.js';
import { diskTimes, figure, hasVersions, number, oddities, plain, role, state, time, unknown, utc } from './words.js';

const lastEvents = 20;

export function reportOf(data, group) {
  return [
    `${plain(group.id)}, ${utc(data.at)} UTC: ${state(group).word}`,
    plain(group.verdict),
    ...part('Problems and recommended actions', group.findings.flatMap(findingLines)),
    ...part('Nodes', nodeLines(group)),
    ...part('Application', versionLines(group)),
    ...part('Commands received by a leader', commandLines(data, group)),
    ...part('Other unhealthy groups', data.groups.filter(other => other !== group && state(other).level !== 'good')
      .map(other => `${plain(other.id)}: ${state(other).word}. ${plain(other.verdict)}`)),
    ...part('Events (UTC), newest last', eventLines(group)),
  ].join('\n') + '\n';
}

/** The report of a page that gets no updates. Of its last state only the events are still true. */
export function unknownReportOf(data, group, verdict) {
  return [
    `${plain(group.id)}, ${utc(Date.now())} UTC: ${unknown.word}`,
    verdict,
    `The last update was at ${utc(data.at)} UTC.`,
    ...part('Events until then (UTC), newest last', eventLines(group)),
  ].join('\n') + '\n';
}

const eventLines = group => group.events.slice(-lastEvents)
  .map(event => `${utc(event.at)}  node ${plain(event.node)}: ${plain(event.text)}`);

const part = (title, lines) => lines.length === 0 ? [] : ['', title, ...lines.map(line => `  ${line}`)];

function findingLines(finding) {
  return [
    `- ${[finding.what, finding.todo].filter(Boolean).map(plain).join(' ')}`,
    ...(finding.evidence ?? []).map(fact => `    node ${plain(fact.node)}: ${plain(fact.fact)}`),
  ];
}

function nodeLines(group) {
  const rows = group.nodes.map(node => [
    plain(node.node), plain(node.address), role(node)[1], number(node.term), number(node.commit), number(node.lag),
    diskTimes(node), plain(node.release), time(node.uptimeMs),
  ]);
  const heads = ['node', 'address', 'state', 'term', 'committed', 'lag', 'disk mean/max', 'release', 'uptime'];
  return [
    ...aligned([heads, ...rows]),
    ...group.nodes.flatMap(node => oddities(node, group).map(oddity => `node ${plain(node.node)}: ${oddity.text}`)),
  ];
}

function versionLines(group) {
  const versions = group.nodes
    .map(node => `node ${plain(node.node)} has ${node.machineVersion ?? 'an unknown version'}`);
  return [
    hasVersions(group) && `version ${group.machineVersion ?? 'unknown'} in use; ${versions.join(', ')}`,
    upgradeOf(group),
  ].filter(Boolean);
}

function aligned(rows) {
  const widths = rows[0].map((_, column) => Math.max(...rows.map(row => row[column].length)));
  return rows.map(row => row.map((cell, column) => cell.padEnd(widths[column])).join('  ').trimEnd());
}

function commandLines(data, group) {
  const now = clientsNow(data, group);
  if (now === null) return [];
  const writes = group.traffic.map(point => point.writesPerSecond ?? 0);
  const lost = group.traffic.map(point => (point.refusedPerSecond ?? 0) + (point.unknownPerSecond ?? 0));
  return [
    `committed: ${figure(now.writes)}/s; last 5 minutes: ${figure(Math.min(...writes))} to `
      + figure(Math.max(...writes)),
    ...now.p99 ? [`p99 latency: ${time(now.p99)}`] : [],
    `rejected or outcome unknown: ${figure(now.refused)}/s; last 5 minutes: up to `
      + figure(Math.max(...lost)),
    'commands that reached no leader are not counted',
  ];
}
