// Modal dialogs for the actions that change data.
import { failure, fill, form, h } from './ui.js';

/**
 * Shows a form whose submit button runs the action. The dialog closes when the action succeeds, and otherwise shows
 * the error and keeps the input. The first of the buttons submits.
 */
export function openDialog(title, content, buttons, action) {
  const problem = h('div');
  const cancel = h('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel');
  // Cancel comes first so that it has the focus in a dialog without fields, where Enter must not confirm.
  const controls = h('fieldset', {}, content, problem, h('div.actions', {}, cancel, buttons));
  const dialog = h('dialog.task', { ariaLabel: title, onclose: () => dialog.open || dialog.remove() },
    h('h2', {}, title), form('form', submit, controls));

  function show() {
    document.body.append(dialog);
    dialog.showModal();
  }

  async function submit() {
    controls.disabled = true;
    fill(problem);
    try {
      await action();
      dialog.close();
    } catch (error) {
      fill(problem, failure(error));
      controls.disabled = false;
      // Closing the dialog does not stop a write, so its failure must still be reported.
      if (!dialog.open) {
        show();
      }
      cancel.focus();
    }
  }

  show();
  return dialog;
}

/** Asks before it runs a destructive action. */
export const askFirst = (question, consequence, verb, action) =>
  openDialog(question, h('p', {}, consequence), h('button.danger', {}, verb), action);

export const closeDialogs = () => document.querySelectorAll('dialog.task').forEach((dialog) => dialog.close());
