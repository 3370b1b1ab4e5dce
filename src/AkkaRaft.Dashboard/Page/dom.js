// Creates and updates elements. Text is set only by textContent, so that it can never become markup.

const svgSpace = 'http://www.w3.org/2000/svg';

export const byId = id => document.getElementById(id);

/** An element with attributes (false and null: none) and children: elements or texts. */
export function el(name, attributes = {}, ...children) {
  return filled(document.createElement(name), attributes, children);
}

export function svg(name, attributes = {}, ...children) {
  return filled(document.createElementNS(svgSpace, name), attributes, children);
}

function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) set(element, name, value);
  element.append(...children);
  return element;
}

/** Sets an attribute if it differs; false and null remove it. */
export function set(element, name, value) {
  if (value === false || value === null || value === undefined) element.removeAttribute(name);
  else if (element.getAttribute(name) !== String(value)) element.setAttribute(name, value === true ? '' : value);
}

/** Changes a text only if it differs: the user's selection survives the next update. */
export function say(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** A symbol of page.html. It always has a label beside it, so screen readers skip it. */
export function mark(name) {
  const use = svg('use', { href: `#is-${name}` });
  const root = svg('svg', { class: `mark ${name}`, 'aria-hidden': 'true', width: 16, height: 16 }, use);
  return {
    root,
    show(next) {
      set(root, 'class', `mark ${next}`);
      set(use, 'href', `#is-${next}`);
    },
  };
}

const views = new WeakMap();

/**
 * Shows items as children of an element. make gives a view, {root, show(item)}, which stays as long as its item's key:
 * focus and selection stay with it.
 */
export function each(parent, items, keyOf, make) {
  if (!views.has(parent)) views.set(parent, new Map());
  const known = views.get(parent);
  const wanted = new Map(items.map(item => [keyOf(item), item]));

  for (const [key, view] of known) {
    if (wanted.has(key)) continue;
    view.root.remove();
    known.delete(key);
  }

  let place = parent.firstElementChild;
  for (const [key, item] of wanted) {
    if (!known.has(key)) known.set(key, make(item));
    const view = known.get(key);
    view.show(item);
    if (view.root === place) place = place.nextElementSibling;
    else parent.insertBefore(view.root, place);
  }
}
