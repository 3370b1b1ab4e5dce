// Requests to the page's server. Each has a timeout, and all name a failure in the same words.

import { plain } from './words.js';

export const base = document.documentElement.dataset.base;

const silent = 'The dashboard server is not responding.';

/** A request without the wanted answer. Its status is null if the server did not answer at all. */
export class Failure extends Error {
  constructor(message, status = null) {
    super(message);
    this.status = status;
  }

  /** Whether the server refuses this viewer, whatever the state of the group. */
  get needsSignIn() {
    return this.status === 401 || this.status === 403;
  }

  /** Whether the same request may succeed later. */
  get isTransient() {
    return this.status === null || this.status >= 500;
  }
}

/** Returns the JSON of the answer, or throws a Failure. The options are those of fetch. */
export async function request(path, timeoutMs, options = {}) {
  const signal = AbortSignal.any([AbortSignal.timeout(timeoutMs), options.signal].filter(Boolean));
  // A redirect leads to a sign-in page, which is of no use to a script.
  const answer = await fetch(`${base}/${path}`, { ...options, redirect: 'manual', signal }).catch(() => {
    throw new Failure(silent);
  });
  if (answer.type === 'opaqueredirect' || answer.status === 401) {
    throw new Failure('You are signed out. Sign in again.', 401);
  }

  const told = await answer.json().catch(() => null);
  if (!answer.ok) throw new Failure(plain(told?.detail) || refusal(answer.status), answer.status);
  if (told === null) throw new Failure(silent);
  return told;
}

function refusal(status) {
  return status === 403
    ? 'You are no longer authorized. Sign in again.'
    : `The dashboard server returned status ${status}.`;
}
