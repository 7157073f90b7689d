# Does while the image is built what would otherwise slow down every start: formats a file system, and archives the classes that
# the servers load until a file is written.
set -eu
cd /opt/hdfs
# The servers insist on the folders of their web pages, which the jars lack.
mkdir -p /etc/hdfs/webapps/{hdfs/WEB-INF,datanode/WEB-INF,static}
servers=org.apache.hadoop.hdfs.server
settings='-D fs.defaultFS=hdfs://127.0.0.1:8020 -D hadoop.tmp.dir=/tmp/first'

java @java.options $servers.namenode.NameNode $settings -format -nonInteractive
cp -r /tmp/first/dfs/name formatted

java -XX:ArchiveClassesAtExit=namenode.jsa -Xlog:disable @java.options $servers.namenode.NameNode $settings &
java -XX:ArchiveClassesAtExit=datanode.jsa -Xlog:disable @java.options $servers.datanode.DataNode $settings &

# Arguments: the port, and the status that is expected.
create() (
  exec 3<>/dev/tcp/127.0.0.1/$1
  printf 'PUT %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 1\r\n\r\n1' \
    '/webhdfs/v1/first?op=CREATE&user.name=root&overwrite=true&namenoderpcaddress=127.0.0.1:8020' >&3
  grep -q "^HTTP/1.1 $2" <&3
)
until create 9870 307 && create 9864 201; do sleep 1; done 2>/dev/null

kill $(jobs -p)
wait
test -s namenode.jsa -a -s datanode.jsa
rm -r /tmp/*
