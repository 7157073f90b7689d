//! An HTTP server in front of redb. Every write is one durable transaction.
use redb::{Database, ReadableTable, TableDefinition};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

const TABLE: TableDefinition<&str, &str> = TableDefinition::new("kv");

type Response = Result<(u16, String), Box<dyn std::error::Error>>;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let database = Arc::new(Database::create("/data/kv.redb")?);
    let transaction = database.begin_write()?;
    transaction.open_table(TABLE)?;
    transaction.commit()?;
    for stream in TcpListener::bind("0.0.0.0:8080")?.incoming() {
        let (stream, database) = (stream?, database.clone());
        std::thread::spawn(move || serve(stream, &database));
    }
    Ok(())
}

fn serve(mut stream: TcpStream, database: &Database) -> std::io::Result<()> {
    let mut reader = BufReader::new(stream.try_clone()?);
    loop {
        let head: Vec<String> = (&mut reader).lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
        let mut words = head.first().map_or("", String::as_str).split(' ');
        let (Some(method), Some(key)) = (words.next(), words.next()) else { return Ok(()) };
        let length = head.iter().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
        let mut body = vec![0; length.unwrap_or(0)];
        reader.read_exact(&mut body)?;
        let (status, text) = execute(database, method, key, &String::from_utf8_lossy(&body))
            .unwrap_or_else(|error| (500, error.to_string()));
        stream.write_all(format!("HTTP/1.1 {status} -\r\ncontent-length: {}\r\n\r\n{text}", text.len()).as_bytes())?;
    }
}

fn execute(database: &Database, method: &str, key: &str, body: &str) -> Response {
    if method == "GET" {
        let transaction = database.begin_read()?;
        let table = transaction.open_table(TABLE)?;
        let value = table.get(key)?.map(|found| found.value().to_owned());
        return Ok(value.map_or((404, String::new()), |value| (200, value)));
    }
    let transaction = database.begin_write()?;
    if method == "PUT" {
        transaction.open_table(TABLE)?.insert(key, body)?;
    } else {
        transaction.open_table(TABLE)?.remove(key)?;
    }
    transaction.commit()?;
    Ok((200, String::new()))
}
