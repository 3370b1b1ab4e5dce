// Finds the pages that have every word of a query, and puts the page that the query names first.
// Punctuation only separates words, so no text is a syntax error, and Raft:NodeId is the same as Raft__NodeId.

/** Each reason outweighs all those below it, and the frequency of the words decides only among equals. */
const weights = {
  hasOption: 256,
  hasSetting: 128,
  isTitle: 64,
  isMember: 32,
  isDefined: 16,
  isInTitle: 8,
  endsInDefined: 4,
  hasPhrase: 2,
  isGuide: 1,
};

/** Takes an entry of index.json. SiteIndex.cs adds its terms: the headings, members and settings that it defines. */
export function prepare({ href, title, summary, terms }) {
  const heading = title.replace(/\s*\|[^|]*$/, '');
  // The file of a type or a namespace has its full name, and then the number of its type parameters.
  const fullName = href.match(/^api\/(.+)\.html$/)?.[1].replace(/-\d+/g, '');
  return {
    href,
    heading,
    summary,
    isApi: fullName !== undefined,
    titleWords: phraseOf(wordsOf(heading)),
    name: phraseOf(wordsOf(fullName ?? heading)),
    terms: new Set(terms.map(term => phraseOf(wordsOf(withoutTypeArguments(term))))),
    text: phraseOf(wordsOf(`${fullName ?? ''} ${heading} ${summary}`)),
  };
}

/** Returns the hits as DocFX shows them, the best first. */
export function find(pages, text) {
  const query = parse(text);
  if (query.words.length === 0) return [];

  return pages
    .filter(page => query.stems.every(stem => page.text.includes(` ${stem}`) || page.titleWords.includes(stem)))
    .map(page => ({ page, score: scoreOf(page, query) }))
    .sort((one, other) => other.score - one.score)
    .map(({ page }) => ({ href: page.href, title: page.heading, summary: excerptOf(page.summary, query) }));
}

function parse(text) {
  const words = wordsOf(withoutTypeArguments(text));
  return {
    words,
    stems: [...new Set(words.map(stemOf))],
    // Neither --table nor Raft:NodeId asks for the type of that name.
    option: text.match(/--\w[\w-]*/)?.[0],
    isSetting: /\w(:|__)\w/.test(text),
    isOneName: !/\s/.test(text.trim()),
  };
}

function scoreOf(page, { words, stems, option, isSetting, isOneName }) {
  const phrase = phraseOf(words);
  const isGuide = page.href.startsWith('docs/');
  const definesLast = isOneName && page.terms.has(phraseOf(words.slice(-1)));
  const reasons = {
    hasOption: option !== undefined && page.summary.includes(option),
    // The manual names a setting without its section.
    hasSetting: isSetting && isGuide && page.terms.has(phraseOf(words.slice(1))),
    isTitle: isNamed(page, phrase),
    isMember: page.isApi && definesLast && isNamed(page, phraseOf(words.slice(0, -1))),
    isDefined: page.terms.has(phrase),
    isInTitle: stems.every(stem => page.titleWords.includes(page.isApi ? stem : ` ${stem}`)),
    endsInDefined: definesLast,
    hasPhrase: page.text.includes(phrase),
    isGuide,
  };
  const earned = Object.keys(reasons).filter(reason => reasons[reason]).map(reason => weights[reason]);
  return sum(earned) + sum(stems.map(stem => frequencyOf(stem, page.text))) / stems.length;
}

/** A type is named with its namespace, or without. */
function isNamed(page, phrase) {
  return page.isApi ? page.name.endsWith(phrase) : page.name === phrase;
}

/** From 0 to 1, as in BM25: each repetition adds less, and a long page needs more of them. */
function frequencyOf(stem, text) {
  const usualLength = 5000;
  const count = text.split(` ${stem}`).length - 1;
  return count / (count + 1 + text.length / usualLength);
}

/** The text around the query, or else around its longest word. */
function excerptOf(text, { words, option }) {
  const longest = words.reduce((one, other) => other.length > one.length ? other : one);
  const place = [option ?? words.join('[\\W_]+'), stemOf(longest)]
    .map(pattern => text.search(new RegExp(pattern, 'i')))
    .find(index => index >= 0) ?? 0;
  const start = place < 80 ? 0 : text.lastIndexOf(' ', place - 80) + 1;
  const end = text.indexOf(' ', place + 200);
  return (start > 0 ? '...' : '') + text.slice(start, end < 0 ? undefined : end);
}

/** A stem matches the start of a word, so "upgrades" finds "upgrading", and half a word finds the whole. */
function stemOf(word) {
  return word.replace(/(?<=.{4})(ing|ies|ed|es|e|s|y)$/, '');
}

function withoutTypeArguments(text) {
  return text.replace(/(?<=\w)<.*?(>+|$)/g, '');
}

function wordsOf(text) {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** With a space on both sides of each word, a plain search in a string can tell where words begin and end. */
function phraseOf(words) {
  return ` ${words.join(' ')} `;
}

function sum(numbers) {
  return numbers.reduce((total, number) => total + number, 0);
}
