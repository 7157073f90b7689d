//! Crashes in the way that its first argument names. The second is a key.
fn apply(how: &str, key: &str) {
    match how {
        "panic" => panic!("key {key:?} is at index {}", std::process::id()),
        "unwrap" => drop(std::fs::read(key).unwrap()),
        "assert" => assert_eq!(key.len(), 0),
        _ => compact(key),
    }
}

fn compact(key: &str) {
    drop(std::fs::read(key).unwrap());
}

fn main() {
    let args: Vec<String> = std::env::args().collect();
    apply(&args[1], &args[2]);
}
