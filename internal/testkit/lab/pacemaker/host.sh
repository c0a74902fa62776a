# The first process of a host, in new namespaces: DIRECTORY NAME. It ends with its input, and all others with it.
set -eu
cd "$1"
hostname "$2"
for private in /run /dev/shm; do mount -t tmpfs tmpfs $private; done
mkdir -p /run/resource-agents /run/mysqld
chown mysql:mysql /run/mysqld
for private in /etc/mysql /etc/corosync /var/lib/mysql /var/lib/corosync /var/lib/pacemaker /var/log; do
  mkdir -p "$2$private"
  mount --bind "$2$private" $private
done
mount --bind hosts /etc/hosts
cp my.cnf /etc/mysql/
echo "wsrep_node_address=$(getent hosts "$2" | cut -d' ' -f1)" >>/etc/mysql/my.cnf
cp corosync.conf /etc/corosync/
install -d -o hacluster -g haclient /var/lib/pacemaker/{,cib,cores,pengine,blackbox} /var/log/pacemaker
install -d -o mysql -g mysql /var/log/mysql /var/lib/mysql
cp -a template/. /var/lib/mysql
ip link set lo up
echo ready
cat >/dev/null # while it waits for a child, bash reaps orphans too
exit
