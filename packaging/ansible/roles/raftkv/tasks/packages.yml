---
- name: Copy the packages to the admin host
  become: true
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ raftkv_package_directory }}/"
    mode: "0644"
    directory_mode: "0755"
  loop: ["{{ raftkv_ctl_package }}", "{{ raftkv_agent_package }}"]
  register: raftkv_copied

- name: Install the raftkvctl .deb
  become: true
  ansible.builtin.apt:
    deb: "{{ raftkv_ctl_file }}"
  when: raftkv_ctl_file.endswith('.deb') and not (ansible_check_mode and raftkv_copied is changed)
  register: raftkv_deb

- name: Install the raftkvctl .rpm
  become: true
  ansible.builtin.dnf:
    name: "{{ raftkv_ctl_file }}"
    disable_gpg_check: true # The release's packages are unsigned.
  when: raftkv_ctl_file.endswith('.rpm') and not (ansible_check_mode and raftkv_copied is changed)
  register: raftkv_rpm
