// Answers the search box of DocFX in place of DocFX's own worker, with the same messages. That worker has no hook for
// its tokenizer, its stop words or its query syntax, and each of them loses names such as IRaft<T> or Raft:NodeId.
// A scan of the site's few megabytes takes milliseconds, so no page has to build an index when it loads.

import { find, prepare } from './ranking.js';

let pages;

async function load() {
  const response = await fetch('../index.json');
  return Object.values(await response.json()).map(prepare);
}

async function answer(query) {
  // Only a reader who searches downloads the text of the whole site.
  pages ??= load();
  try {
    postMessage({ e: 'query-ready', d: find(await pages, query) });
  } catch (error) {
    // The next key tries the download again.
    pages = undefined;
    console.error(error);
  }
}

onmessage = ({ data }) => {
  if (data.init) postMessage({ e: 'index-ready' });
  // DocFX has put a plus sign before each word.
  else answer(data.q.replace(/(?<=^| )\+/g, ''));
};
