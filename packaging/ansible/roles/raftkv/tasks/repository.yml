---
- name: Initialize the repository
  raftkvctl: &raftkv_repo_init
    argv: [repo, init, "{{ raftkv_backup_repository }}", --encrypt, --if-not-exists]
    options:
      name: "{{ raftkv_backup_name }}"
      key-file: "{{ raftkv_backup_key_file }}"
    context: ""
  register: raftkv_repository
  failed_when: raftkv_repository is failed and raftkv_repository.code != 'NOT_WRITABLE'
  ignore_errors: true

# raftkvctl has found that the repository is new, and not merely missing because its disk is not mounted.
- name: Create the repository where only root can write
  when: raftkv_repository.code | default('') == 'NOT_WRITABLE'
  block:
    - name: Create the repository's directory
      become: true
      ansible.builtin.command:
        argv: [install, --directory, --mode=700, "--owner={{ ansible_facts.user_id }}", "{{ raftkv_backup_repository }}"]
        creates: "{{ raftkv_backup_repository }}"
      when: raftkv_backup_repository.startswith('/')
      register: raftkv_repository_directory

    - name: Initialize the repository in its new directory
      raftkvctl: *raftkv_repo_init
      when: not (ansible_check_mode and raftkv_repository_directory is changed)
      register: raftkv_new_repository
      ignore_errors: true
