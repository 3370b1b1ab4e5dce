// The page's only dialog: it confirms an action, and shows a text that the browser does not let us copy.

import { byId, say } from './dom.js';

let asked = null;

/**
 * Asks {title, text, yes}, and does act() when the answer is yes. An error keeps the dialog open, and is shown in it;
 * if it was closed meanwhile, tell(text) gets it.
 */
export function ask(question) {
  asked = question;
  open(question.title, question.text, question.yes);
}

/** Shows a text ready to be copied by hand. */
export function showText(title, text, content) {
  asked = null;
  open(title, text, null);
  const report = byId('ask-report');
  report.hidden = false;
  report.value = content;
  report.focus();
  report.select();
  report.scrollTop = 0;
}

function open(title, text, yes) {
  say(byId('ask-title'), title);
  say(byId('ask-text'), text);
  say(byId('ask-answer'), '');
  say(byId('ask-yes'), yes ?? '');
  say(byId('ask-no'), yes === null ? 'Close' : 'Cancel');
  byId('ask-yes').hidden = yes === null;
  byId('ask-yes').disabled = false;
  byId('ask-report').hidden = true;
  byId('ask').showModal();
  byId('ask-no').focus();
}

async function confirm() {
  const dialog = byId('ask');
  const question = asked;
  byId('ask-yes').disabled = true;
  // An action in progress cannot be canceled.
  say(byId('ask-no'), 'Close');
  say(byId('ask-answer'), 'In progress …');
  try {
    await question.act();
    if (asked === question) dialog.close();
  } catch (error) {
    if (asked !== question) {
      question.tell(error.message);
      return;
    }
    say(byId('ask-answer'), error.message);
    byId('ask-yes').disabled = false;
    byId('ask-yes').focus();
  }
}

export function wireDialog() {
  byId('ask-yes').addEventListener('click', confirm);
  byId('ask-no').addEventListener('click', () => byId('ask').close());
  byId('ask').addEventListener('close', () => {
    asked = null;
    // The browser restores the previous focus, if that element still exists.
    if (document.activeElement === document.body) byId('nodes-title').focus();
  });
}
