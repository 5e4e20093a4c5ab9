/** Sends every route's heaviest requests to agents with the smallest supported memory. */
package io.raftkv.it.budget;
