/** Typed remedies. The diagnosis reasons about their actions and prerequisites, and never about their text. */
package io.raftkv.ctl.base.remedy;
