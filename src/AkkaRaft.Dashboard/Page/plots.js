// Stacked plots of the leaders' command traffic in the last five minutes.

import { byId, each, el, say, set, svg } from './dom.js';
import { clock, figure, time } from './words.js';

const span = 300_000;
const height = 96;
const top = 14;
const ground = height - 16;
const left = 44;

const perSecond = value => figure(value);
const plots = [
  {
    name: 'Writes per second',
    lines: [{ name: 'writes', of: point => point.writesPerSecond, say: perSecond }],
    isArea: true,
  },
  {
    name: 'Write latency',
    lines: [
      { name: 'p99', of: point => point.p99Ms, say: time },
      { name: 'p50', of: point => point.p50Ms, say: time },
    ],
  },
  {
    name: 'Rejected or outcome unknown, per second',
    lines: [
      { name: 'rejected', of: point => point.refusedPerSecond, say: perSecond },
      { name: 'outcome unknown', of: point => point.unknownPerSecond, say: perSecond },
    ],
    isArea: true,
    isTrouble: true,
  },
];

let shown = null;
// The time under the pointer, as a part of the plot's width; null without one.
let pointed = null;

export function showTraffic(data, group) {
  const end = Date.parse(data.at);
  const points = group.traffic.map(point => ({ ...point, time: Date.parse(point.at) }))
    .filter(point => point.time > end - span && point.time <= end);
  // Votes and changes of followers do not affect clients.
  const elections = group.events.filter(event => event.leader && event.leader === event.node)
    .map(event => Date.parse(event.at)).filter(at => at > end - span);
  shown = { end, points, elections };
  byId('traffic-none').hidden = points.length > 0;
  byId('numbers').hidden = points.length === 0;
  draw();
}

function draw() {
  if (shown) each(byId('plots'), shown.points.length > 0 ? plots : [], plot => plot.name, makePlot);
}

function makePlot(plot) {
  const legend = el('p', { class: 'legend' });
  const back = svg('g', { class: 'back' });
  const shapes = svg('g');
  const front = svg('g', { class: 'front' });
  const picture = svg('svg', { role: 'img', height }, back, shapes, front);
  const root = el('figure', { class: plot.isTrouble ? 'plot trouble' : 'plot' },
    el('h3', {}, plot.name), legend, picture);
  picture.addEventListener('pointermove', event => {
    const box = picture.getBoundingClientRect();
    pointed = (event.clientX - box.left - left) / (box.width - left);
    draw();
  });
  picture.addEventListener('pointerleave', () => {
    pointed = null;
    draw();
  });
  return { root, show: () => show(plot, { legend, back, shapes, front, picture }) };
}

function show(plot, { legend, back, shapes, front, picture }) {
  const { end, points } = shown;
  const here = pointed === null ? points.at(-1) : nearest(points, end - span + pointed * span);
  each(legend, plot.lines.map((line, place) => ({ line, place, here })), item => item.place, makeLegend);
  const sums = plot.lines.map(line => summary(line, points)).join('; ');
  set(picture, 'aria-label', `${plot.name}, last 5 minutes: ${sums}`);

  const frame = frameOf(plot);
  set(picture, 'width', frame.width);
  back.replaceChildren(...axes(plot, frame), ...elections(plot, frame));
  // The first line lies on top.
  shapes.replaceChildren(...plot.lines.flatMap((line, place) => shapesOf(line, place, plot.isArea, frame)).reverse());
  front.replaceChildren(...pointed === null ? [] : [upright(frame.x(here.time), {})]);
}

/** Where times and values are in the picture. */
function frameOf(plot) {
  const { end, points } = shown;
  const width = byId('plots').clientWidth;
  const scale = roundUp(Math.max(0, ...points.flatMap(point => plot.lines.map(line => line.of(point) ?? 0))));
  return {
    width,
    scale,
    x: at => round(left + (at - end + span) / span * (width - left)),
    y: value => round(ground - value / scale * (ground - top)),
  };
}

function axes(plot, { width, scale, x, y }) {
  const values = [0, scale / 2, scale];
  const minutes = width < 480 ? [4, 2] : [4, 3, 2, 1];
  const nameOf = value => value === 0 ? '0' : plot.lines[0].say(value);
  return [
    ...values.map(value => svg('line', { class: 'grid', x1: left, x2: width, y1: y(value), y2: y(value) })),
    ...values.map(value => svg('text', { class: 'end', x: left - 6, y: y(value) + 4 }, nameOf(value))),
    ...minutes.map(ago =>
      svg('text', { class: 'middle', x: x(shown.end - ago * 60_000), y: height - 3 }, `${ago} min ago`)),
  ];
}

/** Vertical lines, which show how an election affected clients. The first plot labels them. */
function elections(plot, { width, x }) {
  const places = shown.elections.map(x);
  const lines = places.map(place => upright(place, { class: 'election' }));
  if (plot !== plots[0]) return lines;
  const room = 60;
  // Of lines that are close together, only the first is labelled; at the right edge the label is on the left.
  const named = places.filter((place, i) => i === 0 || place - places[i - 1] > 2 * room);
  return [...lines, ...named.map(place => place > width - room
    ? svg('text', { class: 'election end', x: place - 4, y: 9 }, 'election')
    : svg('text', { class: 'election', x: place + 4, y: 9 }, 'election'))];
}

const upright = (x, attributes) => svg('line', { ...attributes, x1: x, x2: x, y1: 0, y2: ground });

function shapesOf(line, place, isArea, { x, y }) {
  return piecesOf(line).flatMap(piece => {
    const path = piece.map(point => `${x(point.time)} ${y(line.of(point))}`).join('L');
    // Back to the last point: a piece of one point shows as a dot.
    const drawn = svg('path', { class: `line line-${place}`, d: `M${path}L${path.split('L').at(-1)}` });
    if (!isArea) return [drawn];
    const closed = `M${x(piece[0].time)} ${ground}L${path}L${x(piece.at(-1).time)} ${ground}z`;
    return [drawn, svg('path', { class: `area area-${place}`, d: closed })];
  });
}

/** The points in pieces: a line breaks where nothing is known. */
function piecesOf(line) {
  const pieces = [];
  let before = null;
  for (const [place, point] of shown.points.entries()) {
    if (!isKnown(line.of(point))) continue;
    // A point covers the time since its neighbor, which is ten seconds without a viewer.
    const reach = shown.points[place - 1] === before ? 15_000 : 2500;
    if (before === null || point.time - before.time > reach) pieces.push([]);
    pieces.at(-1).push(point);
    before = point;
  }
  return pieces;
}

const isKnown = value => value !== null && value !== undefined;

function makeLegend({ place }) {
  const name = el('span');
  const value = el('b');
  const key = svg('svg', { class: 'key', width: 16, height: 8, 'aria-hidden': 'true' },
    svg('path', { class: `line line-${place}`, d: 'M0 4H16' }));
  return {
    root: el('span', {}, key, name, ' ', value),
    show({ line, here }) {
      say(name, line.name);
      say(value, textOf(line, here));
    },
  };
}

const textOf = (line, point) => isKnown(line.of(point)) ? line.say(line.of(point)) : 'unknown';

function summary(line, points) {
  const values = points.map(line.of).filter(isKnown);
  const range = values.length > 0 ? `, ${line.say(Math.min(...values))} to ${line.say(Math.max(...values))}` : '';
  return `${line.name} ${textOf(line, points.at(-1))} now${range}`;
}

const round = value => Math.round(value * 10) / 10;

/** The next of 1, 2, 4, 10, 20, 40 ...: half of it is a round number, too. */
function roundUp(value) {
  if (value <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 4, 10].find(step => step * power >= value) * power;
}

const nearest = (points, at) =>
  points.reduce((best, point) => Math.abs(point.time - at) < Math.abs(best.time - at) ? point : best);

export function wirePlots() {
  window.addEventListener('resize', draw);
  byId('numbers').addEventListener('toggle', () => {
    byId('numbers-table').replaceChildren(...byId('numbers').open && shown ? [tableOf(shown.points)] : []);
  });
}

/** The numbers at the time it is opened: a table that kept changing would be unreadable. */
function tableOf(points) {
  const lines = plots.flatMap(plot => plot.lines.map(line => ({ ...line, plot: plot.name })));
  return el('table', { class: 'numbers' },
    el('caption', {}, `As of ${clock(shown.end)}, newest first`),
    el('thead', {}, el('tr', {}, ...['Time', ...lines.map(line => `${line.plot}: ${line.name}`)]
      .map(name => el('th', { scope: 'col' }, name)))),
    el('tbody', {}, ...points.toReversed().map(point =>
      el('tr', {}, el('th', { scope: 'row' }, clock(point.time)),
        ...lines.map(line => el('td', {}, textOf(line, point)))))));
}
