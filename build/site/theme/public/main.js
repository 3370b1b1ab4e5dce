// DocFX loads this module into each page, and calls start().

/** On a phone, main.css hides a table's head, and shows these names instead. */
function nameColumns(table) {
  const names = [...table.querySelectorAll('thead th')].map(head => head.textContent.trim());
  for (const cell of table.querySelectorAll('td:not(:first-child)')) {
    if (names[cell.cellIndex]) cell.dataset.column = names[cell.cellIndex];
  }
}

export default {
  start() {
    document.querySelectorAll('article table').forEach(nameColumns);
    // On the document, because the diagrams are drawn later.
    document.addEventListener('click', ({ target }) => target.closest('pre.mermaid')?.classList.toggle('enlarged'));
  },
};
