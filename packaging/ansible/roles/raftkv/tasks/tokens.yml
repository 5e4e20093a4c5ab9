---
- name: Create the directory for the secrets
  ansible.builtin.file:
    path: "{{ raftkv_token_directory }}"
    state: directory
    mode: "0700"

# raftkvctl writes each secret to its file, so no secret passes through Ansible.
- name: Create the tokens
  raftkvctl:
    argv: "{{ ['token', 'create', item.key, '--if-not-exists'] + item.value + ([] if '--certificate' in item.value else out) }}"
  vars:
    out: [--out, "{{ raftkv_token_directory }}/{{ item.key }}.token"]
  loop: "{{ raftkv_tokens | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
