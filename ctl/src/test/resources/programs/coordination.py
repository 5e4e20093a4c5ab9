# EtcdLibrariesIT appends these checks to the example in etcd-clients.md.
import threading

other = coordination.get_coordinator(url, b"worker-2")
other.start(start_heart=True)

held = coordinator.get_lock(b"contested")
assert held.acquire()
assert not other.get_lock(b"contested").acquire(blocking=False)
acquired = []
waiter = threading.Thread(target=lambda: acquired.append(other.get_lock(b"contested").acquire(blocking=60)))
waiter.start()
assert held.heartbeat()
held.release()
waiter.join()
assert acquired == [True]

coordinator.create_group(b"workers").get()
coordinator.join_group(b"workers", b"first").get()
other.join_group(b"workers").get()
coordinator.heartbeat()
assert other.get_members(b"workers").get() == {b"worker-1", b"worker-2"}
assert other.get_member_capabilities(b"workers", b"worker-1").get() == b"first"
other.leave_group(b"workers").get()
assert coordinator.get_members(b"workers").get() == {b"worker-1"}

other.stop()
coordinator.stop()
print("passed")
