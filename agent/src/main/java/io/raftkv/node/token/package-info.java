/** Stores API tokens in the replicated state, and creates, rotates and revokes them. */
package io.raftkv.node.token;
