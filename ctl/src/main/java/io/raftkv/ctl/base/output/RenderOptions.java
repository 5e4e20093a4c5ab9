package io.raftkv.ctl.base.output;

/**
 * The settings for rendering a report or table as text.
 *
 * @param columns the available width in terminal columns
 */
record RenderOptions(boolean wide, Palette palette, int columns) {}
