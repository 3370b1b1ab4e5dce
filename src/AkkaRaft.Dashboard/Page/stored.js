// Shows the application's data exactly: every character stays, and none can hide, or reorder its neighbours.

import { el } from './dom.js';

// Characters that draw nothing, turn the direction of the text, or look like the plain space.
const invisible = String.raw`[[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}]--[ ]]`;

// An emoji is matched first, because its joiners are visible: they make one picture of several.
const special = new RegExp(String.raw`\p{RGI_Emoji}|(?<invisible>${invisible})`, 'gv');

/** The children of an element with the class "stored" that show the text. */
export function storedText(text) {
  const parts = [];
  let end = 0;
  for (const match of text.matchAll(special)) {
    if (match.groups.invisible === undefined) continue;
    parts.push(text.slice(end, match.index), labeled(match[0]));
    end = match.index + match[0].length;
  }
  return [...parts, text.slice(end)].filter(part => part !== '');
}

// The style sheet draws the label, so that a copy of the text has the character and not its name.
function labeled(character) {
  const code = character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0');
  return el('span', { class: 'invisible', 'data-code': `U+${code}` }, character);
}

// The last string may lack its quote, because long values are cut.
const jsonString = /("(?:[^"\\]|\\.)*"?)/s;

/** Like storedText. Each string is isolated, or Hebrew and Arabic letters would reverse the values around them. */
export function storedJson(json) {
  return json.split(jsonString).flatMap(part =>
    part.startsWith('"') ? el('bdi', { dir: 'ltr' }, ...storedText(withEmoji(part))) : storedText(part));
}

// Matches an escaped backslash too, so that it is not taken for the start of an escape.
const surrogatePair = /\\\\|\\ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}/gi;

/** The server's JSON writes each character above U+FFFF as two escapes, which nobody can read. */
function withEmoji(text) {
  return text.replace(surrogatePair, escape => escape === '\\\\' ? escape : JSON.parse(`"${escape}"`));
}
