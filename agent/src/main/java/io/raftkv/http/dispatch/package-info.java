/** Passes a request to its route, or forwards it to the leader, alone or in a batch. */
package io.raftkv.http.dispatch;
